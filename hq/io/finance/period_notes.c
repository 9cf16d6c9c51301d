/* Keeps a note of each closed month in the hosts' down logs, from where recovery gets it back after
 * a restore. The note is encrypted, because franchisees need not read who closed the month and why.
 * Called by periods.c and hq/io/recovery. */
#include <stdlib.h>

#include "common/io/xalloc.h"
#include "hq/io/cards/cards.h"
#include "hq/io/db/sqljson.h"
#include "hq/io/finance/periods.h"
#include "hq/io/sealing.h"
#include "hq/io/streams.h"

#define PURPOSE "trib.period-note.v1"

/* An incarnation may get no note, or its note may never leave HQ. So each cut is also in the notes
 * of other incarnations. A note has at most this many of those, chosen in turn. */
#define OTHERS_MAX 64u

static uint8_t plain[ENTRY_MAX_BYTES];

static bool gets_note(const struct hqd *h, const struct hq_stream *s)
{
	return s != NULL && s->is_active && streams_is_log_open(h, s);
}

static int add_note(struct hqd *h, struct down_op *op, struct hq_stream *s,
		    const Trib__V1__PeriodNote *note)
{
	static uint8_t sealed[SEALING_EXTRA_BYTES + sizeof(plain)];
	Trib__V1__DownMessage m = TRIB__V1__DOWN_MESSAGE__INIT;
	size_t len = trib__v1__period_note__get_packed_size(note);

	if (len > sizeof(plain))
		return ERR_FULL;
	trib__v1__period_note__pack(note, plain);
	sealing_seal(&h->keys, PURPOSE, plain, len, sealed);
	m.body_case = TRIB__V1__DOWN_MESSAGE__BODY_CARD_NOTE;
	m.card_note = (ProtobufCBinaryData){ SEALING_EXTRA_BYTES + len, sealed };
	return down_op_add(op, s, &m);
}

static void add_cut(Trib__V1__PeriodNote *note, int64_t holder, int64_t seq)
{
	note->cuts[note->n_cuts++] = holder;
	note->cuts[note->n_cuts++] = seq;
}

int period_notes_add(struct hqd *h, struct down_op *op, Trib__V1__PeriodClosed *period,
		     const PGresult *cuts)
{
	int64_t *seqs =
		xcalloc((size_t)h->n_streams + 1, sizeof(*seqs)); /* by the stream's index */
	Trib__V1__PeriodNote note = TRIB__V1__PERIOD_NOTE__INIT;
	int64_t pairs[2 * (1 + OTHERS_MAX)];
	size_t n_others = (size_t)PQntuples(cuts), turn = 0;
	int r = 0;

	for (int row = 0; row < PQntuples(cuts); row++) {
		int32_t holder = (int32_t)pg_int(cuts, row, 0);
		const struct hq_stream *s =
			streams_find(h, holder_node(holder), holder_incarnation(holder));

		if (gets_note(h, s))
			seqs[s->index] = pg_int(cuts, row, 1);
	}
	note.period = period;
	note.cuts = pairs;
	for (uint32_t i = 0; i < h->n_streams && r == 0; i++) {
		struct hq_stream *s = h->streams[i];

		if (!gets_note(h, s))
			continue;
		note.n_cuts = 0;
		add_cut(&note, holder_of(s->node, s->incarnation), seqs[i]);
		for (size_t k = 0; k < n_others && k < OTHERS_MAX; k++) {
			int row = (int)(turn++ % n_others);

			add_cut(&note, pg_int(cuts, row, 0), pg_int(cuts, row, 1));
		}
		r = add_note(h, op, s, &note);
	}
	free(seqs);
	return r;
}

bool period_notes_read(const struct hqd *h, const Trib__V1__DownMessage *m, json_t *notes)
{
	const Trib__V1__PeriodClosed *p;
	Trib__V1__PeriodNote *note;
	json_t *cuts;
	size_t len;

	if (m->body_case != TRIB__V1__DOWN_MESSAGE__BODY_CARD_NOTE)
		return false;
	len = m->card_note.len - SEALING_EXTRA_BYTES;
	if (!sealing_open(&h->keys, PURPOSE, m->card_note.data, len, plain))
		return false;
	note = xcheck(trib__v1__period_note__unpack(NULL, len, plain));
	p = note->period;
	cuts = json_array();
	for (size_t i = 0; i < note->n_cuts; i++)
		sqljson_append(cuts, json_integer(note->cuts[i]));
	sqljson_append(notes,
		       json_pack("{s:i, s:I, s:s, s:s, s:s, s:o, s:o}", "first_day", p->first_day,
				 "at_ms", (json_int_t)p->at_ms, "proposed_by", p->proposed_by,
				 "approved_by", p->approved_by, "reason", p->reason, "hash",
				 sqljson_bytea(p->hash.data, p->hash.len), "cuts", cuts));
	trib__v1__period_note__free_unpacked(note, NULL);
	return true;
}

void period_notes_state(json_t *notes, struct down_op *op)
{
	bool has_any = json_array_size(notes) > 0;
	char *text = sqljson_finish(notes);

	if (has_any)
		down_op_statement(
			op, &(struct book_statement){ .sql = "SELECT trib.take_periods($1::jsonb)",
						      .n_params = 1,
						      .values = { text },
						      .want_rows = 1 });
	free(text);
}
