/* Declares the routes of trib-crm's API and their handlers, which api/routes.py generates from
 * api/hq/. Only HQ can make these calls. */
#ifndef TRIB_CRM_ROUTES_H
#define TRIB_CRM_ROUTES_H

#include "crm/io/api/api.h"

#include "crm/handlers.h"

/* The first route that matches a request counts. The table ends with a route without a method. */
extern const struct route api_routes[];

#endif
