#include "ctl/import/back.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/io/csv.h"
#include "common/io/json_text.h"
#include "common/io/member/package_ref.h"
#include "ctl/output/answer.h"
#include "ctl/text.h"

#define POLLS_A_SECOND 4
#define HQ_PATIENCE_S 120

struct new_file { /* it gets its name only when it is whole */
	char path[PATH_MAX], part[PATH_MAX + 8];
	FILE *f;
};

struct going {
	struct import x;
	json_t *state; /* of the store's cards at HQ; owned */
	struct new_file cards, packages;
	long long n_cards, n_staying, was, now, n_packages, uses;
};

static void on_found(void *ctx, struct old_card *c, const json_t *item)
{
	struct going *g = ctx;

	c->is_due = !import_item_is(item, "taken") && json_object_get(item, "taken") != NULL;
	g->n_cards += c->is_due;
}

/* A card that is not in our file would have its money in neither system. */
static int check_export(struct going *g)
{
	int r = import_read(&g->x);
	long long n;

	for (size_t i = 0; i < g->x.old.n_cards; i++)
		g->x.old.cards[i]->is_due = import_is_of_store(&g->x, g->x.old.cards[i]);
	if (r == EXIT_OK)
		r = import_send(&g->x, &g->x.old, NULL, on_found, g);
	if (r == EXIT_OK)
		r = import_check_problems(&g->x);
	if (r == EXIT_OK)
		r = import_state(&g->x, g->x.store, &g->state);
	n = answer_number(g->state, "taken") + answer_number(g->state, "back");
	if (r != EXIT_OK || (n > 0 && n == g->n_cards))
		return r;
	return say_failed(
		T("cards that were taken over from %s: %lld; of them in this file: %lld. Nothing was changed",
		  "%s 共导入过 %lld 张卡，此文件中有 %lld 张。未做任何更改"),
		g->x.store, n, g->n_cards);
}

static bool is_held(const struct going *g)
{
	return json_array_size(json_object_get(g->state, "held_by")) > 0;
}

/* Wait until all value is booked out, or until the stores have returned nothing for patience_s. */
static int await_stores(struct going *g, int64_t patience_s)
{
	for (int64_t n_same = 0;; usleep(1000000 / POLLS_A_SECOND)) {
		json_t *before = json_incref(g->state);
		int r = import_state(&g->x, g->x.store, &g->state);
		bool is_pending = answer_number(g->state, "pending") > 0;

		n_same = json_equal(before, g->state) ? n_same + 1 : 0;
		json_decref(before);
		if (r != EXIT_OK ||
		    (!is_pending && (!is_held(g) || n_same >= patience_s * POLLS_A_SECOND)))
			return r;
		if (is_pending && n_same >= HQ_PATIENCE_S * POLLS_A_SECOND)
			return say_failed(T("HQ makes no progress; see tribctl doctor",
					    "总部没有进展，请查看 tribctl doctor"));
	}
}

static void put_yuan(FILE *f, const char *before, long long fen)
{
	char yuan[TEXT_YUAN_BYTES];

	fprintf(f, "%s%s", before, text_yuan(fen, yuan));
}

static void put_package(struct going *g, const struct old_card *c, const json_t *p)
{
	long long then = answer_number(p, "uses"), now = answer_number(p, "uses_left");
	char *ref = package_ref_restore(json_text(p, "ref"), old_card_text(c, FIELD_CARD_NO));
	FILE *f = g->packages.f;

	g->n_packages++;
	g->uses += now;
	csv_put(f, old_card_text(c, FIELD_CARD_NO));
	fputc(',', f);
	csv_put(f, ref);
	free(ref);
	fputc(',', f);
	csv_put(f, mapping_theirs(&g->x.old.mapping, FIELD_PACKAGE, json_text(p, "package")));
	fprintf(f, ",%lld,%lld,%lld", then, now, now - then);
	put_yuan(f, ",", answer_number(p, "principal"));
	fprintf(f, ",%s,", json_text(p, "last_day"));
	if (answer_number(p, "uses_held") > 0)
		fprintf(f, "%lld", answer_number(p, "uses_held"));
	fputs("\r\n", f);
}

static void put_card(void *ctx, struct old_card *c, const json_t *item)
{
	const json_t *returned = json_object_get(item, "returned"),
		     *holders = json_object_get(item, "held_by");
	int64_t was = import_item_value(item, "taken"), now = import_item_value(item, "returned");
	const json_t *packages = json_object_get(item, "packages");
	const char *blank = "";
	struct going *g = ctx;

	for (size_t i = 0; i < json_array_size(packages); i++)
		put_package(g, c, json_array_get(packages, i));
	g->was += was;
	g->now += now;
	g->n_staying += returned == NULL;
	csv_put(g->cards.f, old_card_text(c, FIELD_CARD_NO));
	put_yuan(g->cards.f, ",", was);
	put_yuan(g->cards.f, ",", now);
	put_yuan(g->cards.f, ",", now - was);
	put_yuan(g->cards.f, ",", answer_number(returned, "principal"));
	put_yuan(g->cards.f, ",", answer_number(returned, "bonus"));
	fprintf(g->cards.f, ",%lld,%lld,", answer_number(returned, "points"),
		answer_number(returned, "points") -
			answer_number(json_object_get(item, "taken"), "points"));
	for (size_t i = 0; i < json_array_size(holders); i++) {
		if (json_object_get(json_array_get(holders, i), "package") != NULL)
			continue;
		fprintf(g->cards.f, "%s%s", blank, json_text(json_array_get(holders, i), "store"));
		blank = " ";
		put_yuan(g->cards.f, "=", answer_number(json_array_get(holders, i), "amount"));
	}
	fprintf(g->cards.f, "%s\r\n", returned == NULL ? T("all", "全部") : "");
}

static int send_back(struct going *g, const char *reason, int64_t patience_s)
{
	char path[PATH_BYTES];
	int r = import_ask(&g->x, client_path("/v1/imports", g->x.store, "/back", path),
			   json_pack("{s:s}", "reason", reason));

	if (r == EXIT_OK)
		r = await_stores(g, patience_s);
	fprintf(g->cards.f, "\ufeff%s\r\n",
		T("card_no,then,now,difference,principal,bonus,points,points_difference,still_here",
		  "卡号,导入时余额,现余额,差额,本金,赠送金,积分,积分差额,尚未交回"));
	fprintf(g->packages.f, "\ufeff%s\r\n",
		T("card_no,ref,package,then,now,difference,principal,last_day,still_here",
		  "卡号,卡项编号,卡项名称,导入时次数,剩余次数,次数差额,剩余本金,有效期,尚未交回"));
	if (r == EXIT_OK)
		r = import_send(&g->x, &g->x.old, NULL, put_card, g);
	return r == EXIT_OK ? import_check_problems(&g->x) : r;
}

/* An earlier file says what was loaded already, so it stays. */
static int open_file(struct new_file *x)
{
	int fd;

	if (access(x->path, F_OK) == 0)
		return say_failed(T("%s is there already; name a new file with --out",
				    "%s 已存在，请用 --out 指定新的文件"),
				  x->path);
	snprintf(x->part, sizeof(x->part), "%s.XXXXXX", x->path);
	fd = mkostemp(x->part, O_CLOEXEC);
	if (fd < 0 || (x->f = fdopen(fd, "w")) == NULL)
		return say_failed("%s: %s", x->path, strerror(errno));
	return EXIT_OK;
}

/* Keep the file if it is wanted and r is EXIT_OK; else delete it. Returns r, or its own error. */
static int close_file(struct new_file *x, bool is_wanted, int r)
{
	if (x->f == NULL)
		return r;
	if (r == EXIT_OK && is_wanted &&
	    (fflush(x->f) != 0 || ferror(x->f) || fsync(fileno(x->f)) != 0 ||
	     rename(x->part, x->path) != 0))
		r = say_failed("%s: %s", x->path, strerror(errno));
	fclose(x->f);
	if (r != EXIT_OK || !is_wanted)
		(void)unlink(x->part);
	return r;
}

/* The packages of back.csv go to back-packages.csv. */
static int write_files(struct going *g, const char *path, const char *reason, int64_t patience_s)
{
	size_t len = strlen(path);
	int r;

	if (len > 4 && strcasecmp(path + len - 4, ".csv") == 0)
		len -= 4;
	snprintf(g->cards.path, sizeof(g->cards.path), "%s", path);
	snprintf(g->packages.path, sizeof(g->packages.path), "%.*s-packages.csv", (int)len, path);
	r = open_file(&g->cards);
	if (r == EXIT_OK)
		r = open_file(&g->packages);
	if (r != EXIT_OK)
		return close_file(&g->cards, false, r);
	r = send_back(g, reason, patience_s);
	r = close_file(&g->cards, true, close_file(&g->packages, g->n_packages > 0, r));
	if (r != EXIT_OK && g->n_packages > 0) /* or the next run would refuse to overwrite it */
		(void)unlink(g->packages.path);
	if (r != EXIT_OK && r != EXIT_PARTLY)
		say(T("no file was written. Run the same command again",
		      "未生成文件，请重新执行同一命令"));
	return r;
}

int back_run(const struct import *x, const char *out, const char *reason, int64_t patience_s)
{
	struct going g = { .x = *x };
	int r = check_export(&g);
	json_t *sums;

	if (r == EXIT_OK)
		r = write_files(&g, out, reason, patience_s);
	sums = json_pack("{s:s, s:o?, s:I, s:I, s:I, s:I, s:I, s:O}", "store", g.x.store, "file",
			 json_string(out), "rows", g.n_cards, "staying", g.n_staying, "was", g.was,
			 "now", g.now, "difference", g.now - g.was, "held_by",
			 json_object_get(g.state, "held_by"));
	if (g.n_packages > 0)
		(void)json_object_update_new(sums,
					     json_pack("{s:o?, s:I, s:I}", "packages_file",
						       json_string(g.packages.path), "packages",
						       g.n_packages, "uses", g.uses));
	answer_retitle(x->ctl, sums, "difference", "day_difference");
	r = answer_finish(x->ctl, r, sums);
	if (r == EXIT_OK && is_held(&g)) {
		say(T("these stores have not returned all yet. When they are connected, run this "
		      "again for a new file",
		      "上述门店尚未交回全部余额。待其联网后，请再执行一次，生成新的文件"));
		r = EXIT_PARTLY;
	}
	json_decref(g.state);
	import_finish(&g.x);
	return r;
}
