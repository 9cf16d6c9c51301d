/* Checks the link to the node above; stores and relays call it. */
#include "common/io/doctor/doctor.h"
#include "common/io/http/api_error.h"
#include "common/io/link/link.h"

/* The code shows how far the last attempt got. If we have a wrong key for the peer, the peer cannot
 * read our handshake and closes the connection. If the peer does not know our key, it does not
 * answer. */
static const char *code_of_end(enum link_end why, bool was_reached)
{
	switch (why) {
	case LINK_END_TIMEOUT:
		return was_reached ? "link_not_admitted" : "link_no_answer";
	case LINK_END_UNKNOWN_HOST:
		return "link_unknown_host";
	case LINK_END_UNREACHABLE:
		return was_reached ? "link_cut_short" : "link_unreachable";
	case LINK_END_REFUSED:
		return "link_revoked";
	case LINK_END_LOST:
	case LINK_END_RESTART:
		break;
	}
	return "link_lost";
}

void doctor_check_link(json_t *findings, const struct doctor_uplink *u)
{
	enum doctor_state state = DOCTOR_PROBLEM;
	const char *code = "link_starting";
	enum link_end why = LINK_END_LOST;
	bool was_reached = false;
	bool has_ended = link_client_last_end(u->client, &why, &was_reached);

	if (u->is_open && u->is_stalled) {
		code = "link_takes_nothing";
	} else if (u->is_open) {
		state = DOCTOR_OK;
		code = "link_ok";
	} else if (u->refused[0] != '\0' && !(has_ended && why == LINK_END_REFUSED)) {
		code = "link_refused";
	} else if (has_ended) {
		code = code_of_end(why, was_reached);
	}
	doctor_add(findings, state, "link", code, "{s:s, s:s, s:o, s:s}", "above", u->above,
		   "endpoint", link_client_endpoint(u->client), "since_at", api_time(u->since_ms),
		   "refused", u->refused);
}
