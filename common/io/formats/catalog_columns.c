#include "common/io/formats/catalog_columns.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "common/io/formats/cell.h"

#define DIGITS "0123456789"
#define MILLION INT64_C(1000000)
#define REMARK_RANK 100 /* after all synonyms */
#define NUMBER_MAX 1e9
#define EXCEL_EXACT_MAX 1e15

static void set(struct cell *c, const char *text)
{
	snprintf(c->text, sizeof(c->text), "%s", text);
}

/* Read a number such as "¥1,280.50" or "12元" in millionths, which also removes the noise of Excel's doubles. */
static bool read_number(const struct cell *c, int64_t *ret)
{
	char narrow[SHEET_CELL_BYTES], plain[SHEET_CELL_BYTES], *end;
	const char *p = cell_narrow(c->text, "", narrow);
	size_t len = 0;
	double n;

	(void)cell_skip(&p, "¥ |￥ |¥|￥");
	for (; *p != '\0' && strchr(c->is_number ? DIGITS ".-+Ee" : DIGITS ".-,", *p) != NULL;
	     p++) {
		if (*p != ',' || strspn(p + 1, DIGITS) != 3)
			plain[len++] = *p;
	}
	plain[len] = '\0';
	n = strtod(plain, &end);
	if (len == 0 || *end != '\0' || !cell_word(p, "|元| 元") || n > NUMBER_MAX ||
	    n < -NUMBER_MAX)
		return false;
	*ret = (int64_t)(n * (double)MILLION + (n < 0 ? -0.5 : 0.5));
	return true;
}

/* A text that stores can read stays, so that a download and its import change nothing. With `rounds`, further
 * decimals are rounded half up. Otherwise they remain, and are a mistake. */
static void rewrite_number(struct cell *c, size_t decimals, bool rounds)
{
	size_t len = strspn(c->text, DIGITS);
	const char *rest = c->text + len + (decimals > 0 && c->text[len] == '.');
	int64_t n, step = MILLION;

	if (cell_is_empty(c))
		set(c, "");
	if (!read_number(c, &n) || n < 0 ||
	    (len > 0 && strlen(rest) <= decimals && rest[strspn(rest, DIGITS)] == '\0'))
		return;
	while (decimals-- > 0)
		step /= 10;
	if (rounds)
		n = (n + step / 2) / step * step;
	len = (size_t)snprintf(c->text, sizeof(c->text), "%lld.%06lld", (long long)(n / MILLION),
			       (long long)(n % MILLION));
	while (c->text[len - 1] == '0')
		len--;
	c->text[len - (c->text[len - 1] == '.')] = '\0';
}

static void rewrite_price(struct cell *c)
{
	if (cell_word(c->text, "时价|面议|variable"))
		set(c, "");
	rewrite_number(c, 2, false);
}

/* Other programs keep a moving average, such as 5.053. */
static void rewrite_cost(struct cell *c)
{
	rewrite_number(c, 2, true);
}

static void rewrite_minimum(struct cell *c)
{
	rewrite_number(c, 0, true);
}

static void rewrite_points(struct cell *c)
{
	rewrite_number(c, 0, false);
	if (strcmp(c->text, "0") == 0)
		set(c, "");
}

/* A level is negative if deliveries were not recorded. No count is. -1 and 9999 stand for "unlimited". */
static void rewrite_count(struct cell *c)
{
	int64_t n;

	if (cell_word(c->text, "不限|无限|无限库存|unlimited|no|-1") ||
	    (strspn(c->text, "9") >= 4 &&
	     cell_word(c->text + strspn(c->text, "9"), "|.0|.00|.000|.0000")))
		set(c, "");
	else if (read_number(c, &n) && n < 0)
		set(c, "0");
	rewrite_number(c, 3, true);
}

/* A number that has lost digits gets the form 1E+18, which the stores' reader explains. */
static void rewrite_code(struct cell *c)
{
	double n = c->is_number ? strtod(c->text, NULL) : 0;

	if (cell_is_empty(c))
		set(c, "");
	else if (n >= EXCEL_EXACT_MAX)
		snprintf(c->text, sizeof(c->text), "%E", n);
	else if (n > 0 && cell_digits(c->text) == 0)
		snprintf(c->text, sizeof(c->text), "%.15g", n);
}

static void rewrite_barcode(struct cell *c)
{
	rewrite_code(c);
	if (strcmp(c->text, "0") == 0)
		set(c, "");
}

static void rewrite_flag(struct cell *c)
{
	if (cell_word(c->text,
		      "启用|开启|正常|上架|已上架|在售|可售|起售|启售|销售中|出售中|售卖中|售罄|"
		      "已售罄|新品|停购|√|✓|active|enabled"))
		set(c, "yes");
	else if (cell_word(c->text,
			   "禁用|停用|关闭|下架|已下架|未上架|停售|已停售|停销|仓库中|淘汰|"
			   "已删除|×|inactive|disabled|archived|draft"))
		set(c, "no");
}

static void rewrite_opposite(struct cell *c)
{
	if (cell_is_yes(c) || cell_is_no(c))
		set(c, cell_is_yes(c) ? "no" : "yes");
}

static void rewrite_unit(struct cell *c)
{
	char plain[SHEET_CELL_BYTES];
	const char *p = cell_narrow(c->text, " ", plain);

	(void)cell_skip(&p, "元/|/|每");
	if (cell_word(p, "kg|kgs|㎏|千克|公斤"))
		set(c, "kg");
	else if (cell_word(p, "斤|市斤") || (p > plain && cell_word(p, "500g|500克")))
		set(c, "斤");
}

static void rewrite_weighed(struct cell *c)
{
	set(c, cell_is_yes(c) || cell_word(c->text, "称重|计重|称重商品|称重菜") ? "yes" : "");
}

/* Excel stores a date that is typed into a cell as a count of days. */
static void rewrite_date(struct cell *c)
{
	char date[DATE_TEXT_BYTES];

	if (cell_date(c, false, date) == NULL)
		set(c, date);
}

static void rewrite_variant(struct cell *c)
{
	if (cell_is_empty(c) ||
	    cell_word(c->text, "标准|默认|默认规格|无规格|常规|regular|default"))
		set(c, "");
}

static const struct catalog_column columns[] = {
	{ "sku", "SKU", "编码",
	  "规格编码|sku编码|sku码|sku码/货号|商品编码|菜品编码|商品编号|菜品编号|项目编号|产品编码|货号|"
	  "商品货号|店内码/货号|店内码|商家编码|自编码|编号|itemcode|productcode|code",
	  rewrite_code },
	{ "name", "Name", "名称",
	  "商品名称|菜品名称|品名|商品名|菜品名|菜名|产品名称|货品名称|项目名称|服务名称|商品标题|商品|"
	  "菜品|项目|itemname|productname|item|product|article",
	  NULL },
	{ "variant", "Variation name", "规格", "规格名称|商品规格|菜品规格|规格型号|规格值|杯型",
	  rewrite_variant },
	{ "name_en", "English name", "英文名称", "英文名|商品英文名称", NULL },
	{ "category", "Category", "分类",
	  "类别|商品分类|菜品分类|商品类别|菜品类别|分类名称|类别名称|所属分类|店内分类|商品分组|分组|"
	  "一级分类|店内一级分类|大类|二级分类|中类|小类|品类|商品类目|reportingcategory|categories|"
	  "department",
	  NULL },
	{ "category_name", "Category label", "分类显示名", "", NULL },
	{ "category_name_en", "English category label", "分类英文名", "", NULL },
	{ "price_yuan", "Price (yuan)", "售价（元）",
	  "销售价|零售价|售卖价|销售价格|零售价格|售卖价格|销售单价|门店售价|商品售价|商品价格|菜品价格|"
	  "价格|单价|定价|标价|retailprice|sellingprice|unitprice",
	  rewrite_price },
	{ "next_price_yuan", "Next price (yuan)", "新售价（元）", "", rewrite_price },
	{ "next_from", "Next price from", "调价日期", "", rewrite_date },
	{ "member_price_yuan", "Member price (yuan)", "会员价（元）",
	  "会员价格|会员售价|会员价1|vip价", rewrite_price },
	{ "cost_yuan", "Cost (yuan)", "成本（元）",
	  "成本价|进货价|进价|采购价|参考进价|最新进价|预估成本|defaultunitcost|unitcost|costprice",
	  rewrite_cost },
	{ "barcodes", "Barcodes", "条码",
	  "规格条码|商品条码|条形码|商品条形码|菜品条码|国际条码|主条码|upc码|barcode|gtin|ean|upc",
	  rewrite_barcode },
	{ "more_barcodes", "More barcodes", "扩展条码", "附加条码|一品多码|副条码",
	  rewrite_barcode },
	{ "scale_code", "PLU", "秤编码", "称编码|秤码|称重码|plu码", rewrite_barcode },
	{ "unit", "Unit", "单位",
	  "计价单位|销售单位|售卖单位|主单位|基本单位|计量单位|商品单位|库存单位", rewrite_unit },
	{ "weighed", "Sold by weight", "是否称重", "计价方式|称重商品|是否称重商品",
	  rewrite_weighed },
	{ "option_for", "Option for", "做法适用分类", "适用类别|适用分类|加料适用分类", NULL },
	{ "option_group", "Option group", "做法组", "做法分组|口味组|modifierset|modifiergroup",
	  NULL },
	{ "options", "Own options", "专用做法编码", "", NULL },
	{ "points", "Points", "兑换积分", "", rewrite_points },
	{ "online", "Order online", "线上点单", "", rewrite_flag },
	{ "lead_hours", "Hours of notice", "提前预订小时数", "", rewrite_points },
	{ "stores", "Only in stores", "仅限门店", "", NULL },
	{ "stocked", "Stocked", "管理库存", "是否管理库存|库存管理|trackstock", rewrite_flag },
	{ "service", "Is a service", "是否服务项目", "是否服务", rewrite_flag },
	{ "first_count", "First count", "期初库存",
	  "库存量|库存|库存数量|当前库存|现有库存|实际库存|初始库存|总库存|currentquantity|instock|stock",
	  rewrite_count },
	{ "min_stock", "Minimum stock", "最低库存", "库存下限|安全库存|stockalertcount|lowstock",
	  rewrite_minimum },
	{ "on_sale", "On sale", "在售",
	  "售卖状态|销售状态|上架状态|商品状态|菜品状态|是否上架|是否启用|状态|status|availableforsale",
	  rewrite_flag },
	{ "on_sale", "Archived", "是否停售", "是否停用|是否下架", rewrite_opposite },
};

/* Also without a remark in brackets, and without the store's name that Square appends. */
static const char *plain_heading(const char *heading, char ret[SHEET_CELL_BYTES])
{
	const char *end = ret;

	cell_heading(heading, ret);
	if (!cell_skip(&end, "currentquantity|stockalertcount"))
		end += strcspn(ret, "([");
	ret[end - ret] = '\0';
	return ret;
}

/* As in 售价（批发）, which is probably not the shelf price. */
static bool has_remark(const char *heading)
{
	char plain[SHEET_CELL_BYTES];

	cell_heading(heading, plain);
	return strpbrk(plain, "([") != NULL && strstr(plain, "(元/") == NULL;
}

const struct catalog_column *catalog_column_find(const char *heading, int *ret_rank)
{
	char plain[SHEET_CELL_BYTES], ours[SHEET_CELL_BYTES];

	if (*plain_heading(heading, plain) == '\0')
		return NULL;
	for (size_t i = 0; i < sizeof(columns) / sizeof(columns[0]); i++) {
		const struct catalog_column *c = &columns[i];
		int rank = cell_word(plain, c->synonyms);

		if (rank > 0 || strcasecmp(heading, c->key) == 0 ||
		    strcasecmp(plain, plain_heading(c->en, ours)) == 0 ||
		    strcasecmp(plain, plain_heading(c->zh, ours)) == 0) {
			*ret_rank = rank + (has_remark(heading) ? REMARK_RANK : 0);
			return c;
		}
	}
	return NULL;
}

const struct catalog_column *catalog_column_of(const char *key)
{
	for (size_t i = 0; i < sizeof(columns) / sizeof(columns[0]); i++) {
		if (strcmp(columns[i].key, key) == 0)
			return &columns[i];
	}
	return NULL;
}

bool catalog_column_is_like_price(const char *heading)
{
	char plain[SHEET_CELL_BYTES];
	const char *end = plain_heading(heading, plain);

	if (cell_contains(
		    plain,
		    "会员|进|成本|采购|批发|供|配送|结算|最低|最高|原|特|促销|vip|member|cost|buy|"
		    "purchase|wholesale|supplier|min|max"))
		return false;
	while (*end != '\0' && !cell_word(end, "单价|售价|卖价|价格|price"))
		end++;
	return *end != '\0';
}
