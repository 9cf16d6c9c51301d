/* Explains why the catalog refuses an order (CT7); answer.c calls it. */
#include "store-agent/io/api/answer_internal.h"

static const struct {
	const char *param; /* a redemption's field, or that of a sale's line */
	const char *zh, *en;
} texts[] = {
	[ARTICLE_UNKNOWN] = { "sku", "本店的商品目录中没有这件商品。请刷新目录，或请总部添加。",
			      "This store's catalog has no such article. Reload the catalog, or ask HQ to add it." },
	[ARTICLE_OFF_SALE] = { "sku", "这件商品已下架，请从单中删除。",
			       "This article is off sale. Remove it from the order." },
	[ARTICLE_OFF_SALE_HERE] = { "sku",
				    "本店已将这件商品下架。请从单中删除，或在“库存”中重新上架。",
				    "This store has taken the article off sale. Remove it from the order, "
				    "or put it on sale under Stock." },
	[ARTICLE_NO_PRICE] = { "amount", "这件商品没有定价，请输入金额。",
			       "This article has no price. Enter its amount." },
	[ARTICLE_PRICE_CHANGED] = { "amount", NULL, NULL }, /* the code's own message says it */
	[ARTICLE_NOT_WEIGHED] = { "qty", "这件商品按件销售，不能称重。请输入整数件数。",
				  "This article is sold by the piece, not by weight. Enter whole pieces." },
	[ARTICLE_NO_WEIGHT] = { "label", "秤码上没有重量，或重量为 0。请重新称重。",
				"The label has no weight, or a weight of 0. Weigh the goods again." },
	[ARTICLE_LONE_OPTION] = { "sku", "做法或加料不能单独销售，须跟在适用的商品后面。",
				  "An option is not sold alone. It must follow an article that it is for." },
	[ARTICLE_SECOND_CHOICE] = { "sku", "同一组做法只能选一项，且不能加倍。请删除多余的一项。",
				    "An article takes one option of a group, and only once. Remove the other one." },
	[ARTICLE_LABEL_FORMAT] = { "label", "这不是本店的秤码。请总部核对秤码格式。",
				   "This is no label of this store's scales. Ask HQ to check the label patterns." },
	[ARTICLE_LABEL_CHECK_DIGIT] = { "label", "秤码的校验位不对。请重新扫码，或重新称重。",
					"The label's check digit is wrong. Scan it again, or weigh the goods again." },
	[ARTICLE_LABEL_UNKNOWN] = { "label", "商品目录中没有秤码上的货号。请核对秤上的商品。",
				    "The catalog has no article with this label's number. Check the scale." },
	[ARTICLE_NO_POINTS] = { "sku", "这件商品不能用积分兑换，请选择其他商品。",
				"This article cannot be redeemed for points. Choose another." },
	[ARTICLE_OTHER_POINTS] = { "points", "所需积分与商品目录不符，请刷新目录后重试。",
				   "These points are not the catalog's. Reload the catalog, and try again." },
	[ARTICLE_NOT_STOCKED] = { "sku",
				  "这件商品不管理库存。请删除这一行，或请总部在商品目录中开启。",
				  "No stock is kept of this article. Remove its line, "
				  "or ask HQ to mark it as stocked in the catalog." },
	[ARTICLE_OFF_SALE_AT_HQ] = { "sku", "这件商品是总部下架的，门店不能上架。请联系总部。",
				     "HQ has taken this article off sale, so the store cannot put it on sale. "
				     "Ask HQ." },
	[ARTICLE_PRICE_BY_MANAGER] = { "action", "只有店长收银台可以设置门店价格。",
				       "Only a manager's lane may set the store's prices." },
	[ARTICLE_NO_DAY_PRICE] = { "sku", "总部未允许门店为这件商品设今日价。",
				   "HQ allows no day price for this article." },
	[ARTICLE_DAY_PRICE_BOUNDS] = { "price", "今日价超出了总部允许的范围。请改为范围内的价格。",
				       "This day price is outside HQ's bounds. Enter a price within them." },
	[ARTICLE_NO_LOCAL] = { "name", "总部未允许门店添加临时商品。请总部添加这件商品。",
			       "HQ allows no local articles. Ask HQ to add this article." },
	[ARTICLE_LOCAL_PRICE] = { "price",
				  "售价超过了临时商品的上限。请核对价格，或请总部添加这件商品。",
				  "A local article cannot cost so much. Check the price, or ask HQ to add it." },
	[ARTICLE_LOCAL_CODE] = { "sku", "这不是商品条码。请扫包装上的条码。",
				 "This is no article's barcode. Scan the one on its package." },
	[ARTICLE_LOCAL_LABEL] = { "sku", "这是秤码，不能用作临时商品。请核对秤上的商品。",
				  "A scale's label cannot be a local article. Check the scale." },
	[ARTICLE_LOCAL_LISTED] = { "sku",
				   "商品目录中已有这个条码。如果它已下架或本店不售，请联系总部。",
				   "The catalog has this barcode. If it is off sale, or not for this store, ask HQ." },
	[ARTICLE_TOO_MANY_PRICES] = { "lines",
				      "本店最多可有 200 个临时商品和 1000 个今日价。请先删除不用的，或请总部建档。",
				      "A store has at most 200 local articles and 1,000 day prices. "
				      "Remove some, or ask HQ to add the articles." },
	[ARTICLE_STOCK_FINAL] = { "order_no", "库存记录不能撤销。如有错误，请盘点更正。",
				  "A record of stock cannot be cancelled. Correct the level by a count." },
};

void answer_explain_article(const struct agent_answer *x, json_t *error)
{
	enum article_refusal why = x->facts.article.why;
	json_t *param;

	if (why == ARTICLE_NOT_REFUSED)
		return;
	if (x->command->verb == AGENT_VERB_REDEMPTION)
		param = json_string(why == ARTICLE_OTHER_POINTS ? texts[why].param : "item");
	else if (x->facts.article.sku == NULL)
		param = json_string(texts[why].param);
	else if (x->command->verb == AGENT_VERB_SALE &&
		 x->command->sale.lines[x->facts.article.line].label != NULL)
		param = json_sprintf("lines[%zu].label", x->facts.article.line);
	else
		param = json_sprintf("lines[%zu].%s", x->facts.article.line, texts[why].param);
	json_object_set_new(error, "param", param);
	if (texts[why].zh != NULL)
		json_object_set_new(error, "message",
				    json_pack("{s:s, s:s}", "zh", texts[why].zh, "en",
					      texts[why].en));
}
