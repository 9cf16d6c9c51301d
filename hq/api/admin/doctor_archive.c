/* The doctor's findings about the archive. Called by doctor.c. */
#include "common/io/doctor/doctor.h"
#include "hq/api/api.h"
#include "hq/io/archive/archive.h"

#define WAITING_DAYS_MAX 14 /* a weekly backup has then been missed */

void api_examine_archive(const struct hqd *h, json_t *findings)
{
	const struct archive_status *s = archive_status();
	const char *first = NULL;
	int n_waiting = 0;

	switch (s->state) {
	case ARCHIVE_NONE:
		break;
	case ARCHIVE_USABLE:
		if (s->waiting_days >= WAITING_DAYS_MAX)
			doctor_add(findings, DOCTOR_WARNING, "archive", "archive_not_backed_up",
				   "{s:I}", "days", (json_int_t)s->waiting_days);
		else
			doctor_add(findings, DOCTOR_OK, "archive", "archive_ok", NULL);
		break;
	case ARCHIVE_DOWN:
		doctor_add(findings, DOCTOR_PROBLEM, "archive", "archive_down", "{s:s}", "detail",
			   s->detail);
		break;
	case ARCHIVE_INCOMPLETE:
		doctor_add(findings, DOCTOR_PROBLEM, "archive", "archive_incomplete", NULL);
		break;
	case ARCHIVE_REFUSING:
		doctor_add(findings, DOCTOR_WARNING, "archive", "archive_refusing", "{s:s}",
			   "detail", s->detail);
		break;
	}
	for (uint32_t i = 0; i < h->n_streams; i++) {
		if (ingest_stream_at(h->ingest, i)->stop == STOP_ARCHIVED && n_waiting++ == 0)
			first = h->streams[i]->code;
	}
	if (n_waiting > 0)
		doctor_add(findings, DOCTOR_PROBLEM, "archive", "archive_awaited", "{s:i, s:s}",
			   "stores", n_waiting, "store", first);
}
