/* The headers with which HQ forwards a call to trib-crm. `Authorization` has the key that enrolment gave to both. */
#ifndef TRIB_IO_CRM_HEADERS_H
#define TRIB_IO_CRM_HEADERS_H

#define CRM_USER_HEADER "Trib-User" /* the caller's name */
#define CRM_REGIONS_HEADER "Trib-Regions" /* that the caller may see: "1,2", or "all" */
#define CRM_APPROVER_HEADER "Trib-Approver" /* "yes" if the caller has the right to approve */
#define CRM_READER_HEADER \
	"Trib-Reader-Token" /* instead of these, if HQ has not identified the caller */

#endif
