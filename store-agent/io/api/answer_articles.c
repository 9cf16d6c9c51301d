/* Explains why the catalog refuses an order (CT7); answer.c calls it. */
#include "common/core/ledger/sold.h"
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
	else if (why == ARTICLE_PRICE_CHANGED &&
		 x->command->sale.lines[x->facts.article.line].qty_milli % SOLD_PIECE != 0)
		param = json_sprintf("lines[%zu].qty", x->facts.article.line);
	else
		param = json_sprintf("lines[%zu].%s", x->facts.article.line, texts[why].param);
	json_object_set_new(error, "param", param);
	if (texts[why].zh != NULL)
		json_object_set_new(error, "message",
				    json_pack("{s:s, s:s}", "zh", texts[why].zh, "en",
					      texts[why].en));
}
