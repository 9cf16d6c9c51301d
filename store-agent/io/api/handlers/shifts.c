/* POST /v1/shifts: opens and closes a lane's shift, and moves cash into or out of its drawer; routes.c
 * calls it. */
#include <string.h>

#include "store-agent/io/api/routes.h"
#include "store-agent/io/api/shift_answer.h"
#include "store-agent/io/turn/store.h"

/* Read "shift", as a seq or a ref. One of another store gets a seq that no shift has. */
static uint64_t read_shift(struct command_reader *r)
{
	static const struct body_text bounds = { 1, TXN_TEXT_BYTES - 1, BODY_PRINTABLE };
	const struct agent_identity *id = &r->call.store->identity.agent;
	const char *txn = command_text(r, &r->body.top, "shift", BODY_OPTIONAL, &bounds);
	char store[STORE_CODE_MAX];
	uint32_t incarnation;
	uint64_t seq;

	if (txn == NULL)
		return 0;
	if (txn_parse(txn, store, &incarnation, &seq) < 0) {
		body_refuse(&r->body.top, "shift", CODE_BAD_VALUE, "必须是班次编号，例如 0101-1-57",
			    "must be the shift's number, such as 0101-1-57");
		return 0;
	}
	if (strcmp(store, id->store) != 0 || incarnation == 0 || incarnation > id->incarnation ||
	    seq == 0 || seq != history_seq(seq))
		return UINT64_MAX;
	return incarnation == id->incarnation ? seq : history_ref(incarnation, seq);
}

void handle_shifts(struct call *call)
{
	static const struct body_text reason = { 1, REASON_MAX, BODY_ANY };
	struct command_reader *r = command_begin(call, AGENT_VERB_SHIFT, answer_of_shift);
	struct shift_command *cmd = &r->command.shift;
	struct body_scope *top = &r->body.top;
	bool is_movement;
	int word;

	command_require_key(r);
	word = 1 + body_word(top, "action", BODY_REQUIRED, shift_action_words);
	cmd->is_recount = word > TRIB__V1__SHIFT_ACTION__SHIFT_CLOSE;
	cmd->action = cmd->is_recount ? TRIB__V1__SHIFT_ACTION__SHIFT_CLOSE :
					(Trib__V1__ShiftAction)word;
	fingerprint_int(&r->print, NULL, "action", word, 0);
	is_movement = cmd->action == TRIB__V1__SHIFT_ACTION__SHIFT_CASH_IN ||
		      cmd->action == TRIB__V1__SHIFT_ACTION__SHIFT_CASH_OUT;
	cmd->amount =
		command_int(r, top, "amount", BODY_REQUIRED, is_movement, SHIFT_AMOUNT_MAX, 0);
	cmd->reason = command_text(r, top, "reason", is_movement ? BODY_REQUIRED : BODY_OPTIONAL,
				   &reason);
	if (cmd->action == TRIB__V1__SHIFT_ACTION__SHIFT_CASH_OUT)
		cmd->is_within_drawer = body_bool(top, "within_drawer", BODY_OPTIONAL, false);
	cmd->lane = (uint32_t)body_int(top, "lane", BODY_OPTIONAL, 1, LANE_MAX, call->who.lane);
	fingerprint_int(&r->print, NULL, "lane", cmd->lane, 0);
	if (cmd->lane != call->who.lane && cmd->action != TRIB__V1__SHIFT_ACTION__SHIFT_CLOSE)
		body_refuse(top, "lane", CODE_BAD_VALUE, "对其他收银台的班次只能办理交班或重新清点",
			    "another lane's shift can only be closed or counted again");
	cmd->seq = read_shift(r);
	if (cmd->seq != 0 && cmd->action == TRIB__V1__SHIFT_ACTION__SHIFT_OPEN)
		body_refuse(top, "shift", CODE_BAD_VALUE, "新班次还没有编号",
			    "a new shift has no number yet");
	command_finish(r);
}
