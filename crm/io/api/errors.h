/* The errors that only trib-crm's API has. Those that all APIs have are in common/io/http/api_error.h. */
#ifndef TRIB_CRM_ERRORS_H
#define TRIB_CRM_ERRORS_H

/* Each error has the code by which C and SQL name it, an HTTP status, and a Chinese and an English text that say what
 * to do. */
/* clang-format off */
#define CRM_ERRORS(X) \
	X("crm_unavailable", 503, \
	  "客户关系服务 trib-crm 暂时不可用，请稍后重试。tribctl doctor 会说明原因。", \
	  "trib-crm is not available; try again in a moment. tribctl doctor says why.")
/* clang-format on */

#endif
