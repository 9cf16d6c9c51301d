/* CG3 and CG5: what a list of changes makes of a source. Texts have ' for ", and a source has | for each NUL. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "common/io/rules/rule_changes.h"

#define TODAY 20850 /* 2027-02-01 */
#define WITH_CATALOG "{'counter':{'catalog':'c.csv'}}|c.csv|"
#define HEADINGS "sku,name,category,price_yuan"
#define TIERS(list) "{'tiers':[" list "]}"

static struct rule_changes_result result;

static char *unquoted(const char *text)
{
	char *copy = strdup(text);

	for (char *c = copy; *text != '\0'; c++, text++)
		*c = *text == '\'' ? '"' : (*text == '|' ? '\0' : *text);
	return copy;
}

static json_t *parsed(const char *text)
{
	char *plain = unquoted(text);
	json_t *json = json_loads(plain, JSON_DECODE_ANY, NULL);

	assert_non_null(json);
	free(plain);
	return json;
}

static void apply(const char *source, const char *list)
{
	char *bytes = unquoted(source), err[RULES_ERROR_BYTES];
	json_t *changes = parsed(list);

	rule_changes_finish(&result);
	assert_int_equal(rule_changes_check(changes, err), 0);
	assert_int_equal(
		rule_changes_apply((uint8_t *)bytes, strlen(source), changes, TODAY, &result), 0);
	json_decref(changes);
	free(bytes);
}

static void assert_file(const char *expected)
{
	const char *text = (char *)result.source.data;
	json_t *file = json_loadb(text, strnlen(text, result.source.len), 0, NULL),
	       *wanted = parsed(expected);

	assert_int_equal(json_array_size(result.conflicts), 0);
	assert_true(json_equal(file, wanted));
	json_decref(file);
	json_decref(wanted);
}

static void assert_list(const char *name, const char *expected)
{
	size_t len = 0;
	const char *list = rule_source_list(result.source.data, result.source.len, name, &len);
	char *text = strndup(list != NULL ? list : "", len), *wanted = unquoted(expected);

	assert_int_equal(json_array_size(result.conflicts), 0);
	assert_string_equal(text, wanted);
	free(text);
	free(wanted);
}

static void assert_conflict(const char *now)
{
	json_t *wanted = parsed(now);

	assert_true(
		json_equal(json_object_get(json_array_get(result.conflicts, 0), "now"), wanted));
	json_decref(wanted);
}

static void only_the_line_of_a_changed_cell_is_written(void **state)
{
	(void)state;
	apply(WITH_CATALOG
	      "\ufeffSKU, name,category,price_yuan\r\n a , 'x' ,,1\r\n\r\nb,y,,2.50\r\n",
	      "[{'sku':'b','column':'price_yuan','old':'2.5','new':'3'},"
	      " {'sku':'b','column':'name_en','old':null,'new':'1, \\'2\\''}]");

	assert_list("c.csv", "\ufeffSKU, name,category,price_yuan,name_en\r\n a , 'x' ,,1\r\n\r\n"
			     "b,y,,3,'1, ''2'''\r\n");
}

static void a_third_value_conflicts_and_the_new_one_has_no_effect(void **state)
{
	static const char source[] = WITH_CATALOG HEADINGS "\na,x,,100\n";

	(void)state;
	apply(source, "[{'sku':'a','column':'price_yuan','old':'1','new':'10'}]");
	assert_conflict("'100'");
	apply(source, "[{'sku':'gone','column':'name','old':'x','new':''}]");
	assert_conflict("null");
	apply(source, "[{'sku':'a','old':{'name':'x'},'new':null}]");
	assert_conflict("{'name':'x','price_yuan':'100'}");
	apply(source, "[{'sku':'a','column':'price_yuan','old':'1','new':'100.0'},"
		      " {'sku':'gone','old':{'name':'x'},'new':null}]");
	assert_int_equal(json_array_size(result.applied) + json_array_size(result.conflicts), 0);
}

static void rows_are_named_by_their_stores_and_get_their_places(void **state)
{
	(void)state;
	apply(WITH_CATALOG HEADINGS "\na,x,,1\nb,y,,2\nc,z,,3",
	      "[{'sku':'c','after':null}, {'sku':'b','old':{'name':'y','price_yuan':'2'},'new':null},"
	      " {'sku':'a','stores':'01','old':null,'new':{'name':'w'},'after':{'sku':'c'}}]");

	assert_list("c.csv", HEADINGS ",stores\nc,z,,3\na,w,,,01\na,x,,1\n");
}

static void the_file_names_a_catalog_while_that_has_rows(void **state)
{
	(void)state;
	apply("{}", "[{'sku':'a','old':null,'new':{'name':'x'}}]");
	assert_file("{'counter':{'catalog':'catalog.csv'}}");
	assert_list("catalog.csv", HEADINGS "\na,x,,\n");
	apply(WITH_CATALOG HEADINGS "\na,x,,\n", "[{'sku':'a','old':{'name':'x'},'new':null}]");
	assert_file("{}");
	assert_list("c.csv", "");
}

static void a_next_price_that_has_begun_is_the_price(void **state)
{
	static const char source[] = WITH_CATALOG HEADINGS
		",next_from,next_price_yuan\n"
		"a,x,,25,2027-02-01,28\nb,y,,25,2027-02-02,28\n";

	(void)state;
	apply(source, "[{'sku':'a','column':'price_yuan','old':'25','new':'26'}]");
	assert_conflict("'28'");
	apply(source, "[{'sku':'a','column':'next_price_yuan','old':'','new':'28'},"
		      " {'sku':'a','column':'next_from','old':'','new':'2027-02-01'}]");
	assert_int_equal(json_array_size(result.applied) + json_array_size(result.conflicts), 0);
	apply(source, "[{'sku':'a','column':'price_yuan','old':'28','new':'30'},"
		      " {'sku':'b','column':'next_from','old':'2027-02-02','new':'2027-02-01'},"
		      " {'sku':'b','column':'next_price_yuan','old':'28','new':'27'}]");
	assert_list("c.csv",
		    HEADINGS ",next_from,next_price_yuan\na,x,,30,,\nb,y,,25,2027-02-01,27\n");
}

static void a_rule_is_compared_whole_but_not_by_the_form_of_its_numbers(void **state)
{
	static const char source[] =
		"{'prices':[{'id':'a','value':10.0,'sku':['x']},{'id':'l','list':'m'}]}|m|x,1";

	(void)state;
	apply(source,
	      "[{'section':'prices','id':'a','old':{'id':'a','value':10,'sku':['y']},'new':null}]");
	assert_conflict("{'id':'a','value':10.0,'sku':['x']}");
	apply(source,
	      "[{'section':'prices','id':'a','old':{'sku':['x'],'id':'a','value':10},'new':null}]");
	assert_file("{'prices':[{'id':'l','list':'m'}]}");
	assert_list("m", "x,1");
}

static void a_rule_gets_its_place_or_conflicts(void **state)
{
	static const char source[] = TIERS("{'name':'a'},{'name':'c'}");

	(void)state;
	apply(source,
	      "[{'section':'tiers','id':'b','old':null,'new':{'id':'b'},'after':{'id':'a'}},"
	      " {'section':'tiers','id':'c','after':null}]");
	assert_file(TIERS("{'name':'c'},{'name':'a'},{'id':'b'}"));
	apply(source,
	      "[{'section':'tiers','id':'b','old':null,'new':{'id':'b'},'after':{'id':'gone'}}]");
	assert_conflict("null");
}

static void a_malformed_change_is_named(void **state)
{
	static const char *const bad[][2] = {
		{ "[7]", "changes[0].sku" },
		{ "[{'sku':'a','column':'colour','old':'','new':'red'}]", "changes[0].column" },
		{ "[{'sku':'a','old':null,'new':{'stores':'01'}}]", "changes[0].new" },
		{ "[{'sku':'a','column':'name','old':'','new':' x'}]", "changes[0].new" },
		{ "[{'section':'tiers','id':'a','old':null,'new':{'id':'b'}}]", "changes[0].new" },
		{ "[{'setting':'counter.catalog','old':null,'new':'x'}]", "changes[0].setting" },
		{ "[{'setting':'name','old':null,'new':'x','now':1}]", "changes[0].now" },
		{ "[{'sku':'a','column':'name','old':'','new':'x'},{'sku':'a','old':{},'new':null}]",
		  "changes[1].new" },
	};
	char err[RULES_ERROR_BYTES];

	(void)state;
	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
		json_t *changes = parsed(bad[i][0]);

		assert_int_equal(rule_changes_check(changes, err), ERR_INVALID);
		*strchr(err, ':') = '\0';
		assert_string_equal(err, bad[i][1]);
		json_decref(changes);
	}
}

static int finish(void **state)
{
	(void)state;
	rule_changes_finish(&result);
	return 0;
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_the_line_of_a_changed_cell_is_written),
		cmocka_unit_test(a_third_value_conflicts_and_the_new_one_has_no_effect),
		cmocka_unit_test(rows_are_named_by_their_stores_and_get_their_places),
		cmocka_unit_test(the_file_names_a_catalog_while_that_has_rows),
		cmocka_unit_test(a_next_price_that_has_begun_is_the_price),
		cmocka_unit_test(a_rule_is_compared_whole_but_not_by_the_form_of_its_numbers),
		cmocka_unit_test(a_rule_gets_its_place_or_conflicts),
		cmocka_unit_test(a_malformed_change_is_named),
	};

	return cmocka_run_group_tests(tests, NULL, finish);
}
