/* `tribctl version`: shows the versions of tribctl and of the daemons. */
#include "ctl/client.h"
#include "ctl/output/answer.h"
#include "ctl/text.h"

static int version_show(struct ctl *ctl, const struct args *args)
{
	json_t *versions = json_pack("{s:s}", "tribctl", TRIB_VERSION);
	int worst = EXIT_OK, r;

	(void)args;
	for (enum target t = TARGET_HQ; t <= TARGET_STORE; t++) {
		const char *path = t == TARGET_HQ ? "/v1/version" : "/v1/health";
		json_t *answer = NULL;

		if (!service_is_named(ctl, t))
			continue;
		r = client_ask(ctl, t, "GET", path, NULL, &answer);
		if (r == EXIT_OK)
			(void)json_object_set(versions, target_name(t),
					      json_object_get(answer, "version"));
		else
			worst = r;
		json_decref(answer);
	}
	r = answer_finish(ctl, EXIT_OK, versions);
	return r != EXIT_OK ? r : worst;
}

const struct command version_commands[] = {
	{ .verb = { NULL, version_show },
	  .en = "Show tribctl's version, and those of the services named",
	  .zh = "显示 tribctl 及所指定服务的版本" },
	{ 0 },
};
