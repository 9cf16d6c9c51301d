/* Lists the calls of trib-crm's API. Only HQ can make them. Each call of a user also has a line in hq/io/api/routes.h,
 * with the rights that it needs, and is described in api/hq.json. */
#ifndef TRIB_CRM_ROUTES_H
#define TRIB_CRM_ROUTES_H

#include "crm/io/api/api.h"

/* Answers the request once, now or later. `m` has the parts of the path that stand for the pattern's `{}`. */
typedef void api_handler(struct crmd *d, struct http_request *req, const struct http_match *m);

struct route {
	const char *method, *pattern;
	api_handler *handler;
};

/* The first line that matches a request counts. This list declares the handlers, and crm/run.c builds their table. */
/* clang-format off */
#define ROUTES(X) \
	X("GET", "/v1/doctor", api_examine) \
	X("POST", "/v1/crm/campaign-preview", api_preview_campaign) \
	X("GET", "/v1/crm/campaigns/{}", api_show_campaign) \
	X("GET", "/v1/crm/tickets", api_list_tickets) \
	X("GET", "/v1/crm/tickets/{}", api_show_ticket) \
	X("POST", "/v1/crm/tickets/{}/replies", api_reply_to_ticket) \
	X("POST", "/v1/crm/tickets/{}/take", api_take_ticket) \
	X("POST", "/v1/crm/tickets/{}/close", api_close_ticket) \
	X("GET", "/v1/crm/survey-scores", api_list_survey_scores) \
	X("GET", "/v1/crm/follow-ups", api_list_follow_ups) \
	X("POST", "/v1/crm/follow-ups/{}/close", api_close_follow_up) \
	X("GET", "/v1/crm/accounts/{}/notes", api_list_notes) \
	X("POST", "/v1/crm/accounts/{}/notes", api_add_note) \
	X("GET", "/v1/crm/calendars/{}", api_show_calendar) \
	X("POST", "/v1/crm/calendars/{}", api_save_calendar) \
	X("GET", "/v1/crm/appointments", api_list_appointments) \
	X("POST", "/v1/crm/accounts/{}/bookings", api_book_appointment) \
	X("POST", "/v1/crm/appointments/{}/mark", api_mark_appointment) \
	X("POST", "/v1/crm/accounts/{}/lift-flag", api_lift_flag) \
	X("GET", "/v1/crm/payments", api_list_payments) \
	X("POST", "/v1/crm/accounts/{}/payments/{}/refund", api_refund_payment) \
	X("GET", "/v1/crm/renewals", api_list_renewals) \
	X("GET", "/v1/crm/renewals/{}", api_show_renewal) \
	X("POST", "/v1/crm/accounts/{}/renewals/{}/cancel", api_cancel_renewal) \
	X("GET", "/v1/crm/renewal-check", api_check_renewals) \
	X("GET", "/v1/crm/receptions", api_list_receptions) \
	X("POST", "/v1/crm/receptions/{}", api_add_reception) \
	X("POST", "/v1/crm/receptions/{}/{}/revoke", api_revoke_reception) \
	X("GET", "/v1/crm/channels", api_list_channels) \
	X("GET", "/v1/crm/templates", api_list_templates) \
	X("POST", "/v1/crm/templates", api_add_template) \
	X("GET", "/v1/crm/templates/{}", api_show_template) \
	X("GET", "/v1/crm/messages", api_list_messages) \
	X("POST", "/v1/crm/test-messages", api_send_test) \
	X("POST", "/v1/crm/opt-outs", api_record_opt_out) \
	X("GET", "/v1/crm/statistics", api_show_statistics) \
	X("POST", "/v1/crm/rebuild", api_rebuild) \
	X("GET", "/v1/crm/stages", api_list_stages) \
	X("GET", "/v1/crm/predictions", api_list_predictions) \
	X("POST", "/v1/crm/segment-counts", api_count_segment) \
	X("GET", "/v1/crm/segments", api_list_segments) \
	X("POST", "/v1/crm/segments", api_save_segment) \
	X("POST", "/v1/crm/segments/{}/remove", api_remove_segment) \
	X("GET", "/v1/crm/accounts/{}", api_show_figures) \
	X("POST", "/v1/crm/accounts/{}/tags", api_change_tags) \
	X("GET", "/v1/events", api_read_events) \
	X("GET", "/v1/crm/readers", api_list_readers) \
	X("POST", "/v1/crm/readers", api_add_reader) \
	X("POST", "/v1/crm/readers/{}/remove", api_remove_reader) \
	X("GET", "/v1/crm/webhooks", api_list_webhooks) \
	X("POST", "/v1/crm/webhooks", api_add_webhook) \
	X("POST", "/v1/crm/webhooks/{}/remove", api_remove_webhook) \
	X("POST", "/v1/crm/webhooks/{}/rotate", api_rotate_secret) \
	X("POST", "/v1/crm/webhooks/{}/replay", api_replay_webhook) \
	X("GET", "/v1/crm/webhooks/{}/deliveries", api_list_deliveries) \
	X("GET", "/v1/crm/status", api_show_status)
/* clang-format on */

#define X(method, pattern, handler) api_handler handler;
ROUTES(X)
#undef X

#endif
