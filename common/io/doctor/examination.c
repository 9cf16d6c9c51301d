#include "common/io/doctor/examination.h"

#include <stdlib.h>

#include "common/io/http/api_error.h"
#include "common/io/xalloc.h"

static void on_synced(void *ctx, const struct sync_result *r)
{
	struct examination *e = ctx;

	e->sync = *r;
	e->check(e);
}

void examination_begin(struct ev_loop *loop, const char *data_dir, struct http_request *http,
		       void (*check)(struct examination *e), void *daemon)
{
	struct examination *e = xcalloc(1, sizeof(*e));

	e->daemon = daemon;
	e->http = http;
	e->findings = json_array();
	e->check = check;
	sync_probe_start(loop, data_dir, on_synced, e);
}

void examination_end(struct examination *e, const char *service, const char *name)
{
	api_reply(e->http, 200,
		  json_pack("{s:s, s:s, s:s, s:o}", "service", service, "name", name, "version",
			    TRIB_VERSION, "findings", e->findings));
	free(e);
}
