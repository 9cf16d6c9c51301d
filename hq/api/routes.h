/* Declares the routes of HQ's API and their handlers, which api/routes.py generates from api/hq/. */
#ifndef TRIB_HQ_ROUTES_H
#define TRIB_HQ_ROUTES_H

#include "hq/api/api.h"
#include "hq/io/users/rights.h"

enum route_flag { /* `x-flags` has their names in lower case */
	ROUTE_OPEN = 1 << 0, /* needs no token */
	ROUTE_WITHOUT_BOOKS = 1 << 1, /* also before the state has been read */
	ROUTE_READS = 1 << 2, /* changes nothing, though it is no GET */
	ROUTE_UNVERIFIED = 1 << 3, /* a change that is allowed in unverified books too */
	ROUTE_LOGGED = 1 << 4, /* a read that is logged, as all changes are */
	ROUTE_PRIVATE = 1 << 5, /* neither request nor answer is kept, not even a hash */
	ROUTE_ADMIN = 1 << 6, /* also for an administrator who only manages users */
	ROUTE_REGIONAL = 1 << 7, /* also for users with a scope: shows no other stores */
	ROUTE_COSTLY = 1 << 8, /* a report that may keep the database busy for many seconds */
	ROUTE_BEFORE_TOTP = 1 << 9, /* also for an approver's session before TOTP is set up */
	ROUTE_SUMMED = 1 << 10, /* reads the reports' sums, so it lets them catch up first */
	ROUTE_UPLOAD = 1 << 11, /* its body may be large, and only a child process parses it */
	ROUTE_LIST = 1 << 12, /* its body may be a long list, which the event loop parses */
	ROUTE_SETUP =
		1 << 13, /* `trib-hq setup` may propose it, even if the administrator may not */
	ROUTE_RESTORE = 1 << 14, /* `trib-backup restore` may do it without approval */
};

#include "hq/handlers.h"

/* The first route that matches a request counts. The table ends with a route without a method. */
extern const struct route api_routes[];

bool route_changes(const struct route *r);

#endif
