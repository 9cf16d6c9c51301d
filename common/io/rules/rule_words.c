#include "common/io/rules/rule_words.h"

#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#define MAX_PARTS 5

/* Sentences about files. A * stands for any text; $1 is what the first one stands for. */
static const struct {
	const char *en, *zh;
} sentences[] = {
	/* of any JSON (json_body.c) */
	{ "No such file or directory", "没有这个文件" },
	{ "'*' expected", "此处应为“$1”，请检查标点是否遗漏，或误用了全角标点" },
	{ "string or '}' expected", "此处应为带半角引号的名称或“}”，请检查是否多了逗号" },
	{ "invalid token", "无法识别，请检查是否误用了全角标点" },
	{ "is required", "缺少此项" },
	{ "is not known here; did you mean '*'?", "没有这一项，是否想写“$1”？" },
	{ "is not known here", "没有这一项" },
	{ "must be a whole number", "必须是整数" },
	{ "must be from * to *", "必须在 $1 到 $2 之间" },
	{ "must be true or false", "必须是 true 或 false" },
	{ "must be one of *", "必须是以下之一：$1" },
	{ "must be an object", "必须是对象 {…}" },
	{ "must be a list", "必须是列表 […]" },
	{ "must be a string", "必须是带引号的文字" },
	{ "must have * to * items", "必须有 $1 到 $2 项" },
	{ "must have * to * bytes", "长度必须为 $1 到 $2 字节" },
	{ "must not have control characters", "不能含有控制字符" },
	{ "not an object", "不是对象 {…}" },
	{ "too big integer", "整数过大" },
	{ "duplicate object key near '\"*\"'", "“$1”重复出现" },
	/* of rules */
	{ "is reserved for discounts that a cashier gives",
	  "是整单优惠或抹零的保留编号，请换一个" },
	{ "stands in place of months", "天数和月数只能填写一项" },
	{ "the plan includes this article already", "该方案已包含此项目" },
	{ "* has this id already", "$1 已使用此编号" },
	{ "* has this name already", "$1 已使用此名称" },
	{ "must be more than the step before, *", "必须大于上一档的 $1" },
	{ "must be a ratio such as *", "必须是比例，例如 $1" },
	{ "'*' is not one of the set's account types; did you mean '*'?",
	  "规则中没有账户类型“$1”，是否想写“$2”？" },
	{ "'*' is not one of the set's account types", "规则中没有账户类型“$1”" },
	{ "'*' is not one of the set's tiers; did you mean '*'?",
	  "规则中没有等级“$1”，是否想写“$2”？" },
	{ "'*' is not one of the set's tiers", "规则中没有等级“$1”" },
	{ "'*' is not one of the tenders; did you mean '*'?", "没有支付方式“$1”，是否想写“$2”？" },
	{ "'*' is not one of the tenders", "没有支付方式“$1”" },
	{ "the type \"default\" is required", "缺少类型“default”" },
	{ "is no part of a plain set", "基础规则不能含有此项" },
	{ "the rule set is too large", "规则过大" },
	{ "they make up more than * MiB", "合计超过 $1 MiB" },
	{ "one of them has not been sent", "有一部分尚未上传" },
	{ "this price list was not sent", "这张价目表尚未上传" },
	{ "is no text in UTF-8", "不是 UTF-8 文本" },
	{ "all files together have at most * MiB", "全部文件合计最大 $1 MiB" },
	{ "versions never go backwards; the next one is *", "版本号不能倒退，下一个版本是 $1" },
	{ "versions have no gaps; the next one is *", "版本号不能跳跃，下一个版本是 $1" },
	{ "at most * versions can wait for their time", "最多只能有 $1 个版本等待生效" },
	{ "this time is over in all stores", "所有门店都已过了这个时间" },
	{ "has * rules; a set has at most *", "有 $1 条规则，合计最多 $2 条" },
	{ "a rule file has at most * MiB", "规则文件最大 $1 MiB" },
	{ "a price list has at most * MiB", "价目表最大 $1 MiB" },
	{ "must be a date such as * or a time such as *", "必须是日期（如 $1）或时间（如 $2）" },
	{ "must be a time such as *", "必须是时间，例如 $1" },
	{ "end when they begin", "开始与结束相同" },
	{ "must be from 1 for Monday to 7 for Sunday", "必须是 1（周一）到 7（周日）" },
	{ "is before starts_at, so the rule never applies", "早于 starts_at，规则永远不会生效" },
	{ "is more than 100 in all", "合计超过 100" },
	{ "must be percent from 0 to 100 such as *, or *",
	  "必须是 0 到 100 的百分数（如 $1），或写作 $2" },
	{ "is one list too many; a set has at most *", "价目表过多，最多 $1 个" },
	{ "must be the name of a file in the same folder", "必须是同一文件夹中的文件名" },
	{ "stands in place of type and value", "不能与 type、value 同时使用" },
	{ "is in the steps already", "已在 steps 中给出" },
	{ "is required, or steps", "缺少此项（或 steps）" },
	{ "is required, or points and per", "缺少此项（或 points 与 per）" },
	{ "needs steps and the type fixed, and no buy", "需要 steps 且类型为 fixed，不能有 buy" },
	{ "needs buy", "需要 buy" },
	{ "needs per_member", "需要 per_member" },
	{ "needs \"group\": \"coupon\"", "只能用于优惠券，即 \"group\": \"coupon\"" },
	{ "must be 4 to 32 letters and digits; hyphens do not count",
	  "必须是 4 到 32 个字母或数字（连字符不计）" },
	{ "is the code of * already; case and hyphens do not count",
	  "与 $1 的券码重复（不区分大小写，连字符不计）" },
	{ "removing '*' voids the coupons that members still have (*)",
	  "删除“$1”会使会员尚未使用的 $2 张券作废" },
	{ "'*' is not sold online on the agreed terms, so its subscriptions are not charged (*)",
	  "“$1”已不按会员同意的条件在线上销售，$2 份自动续费将暂停扣款" },
	{ "must limit the amount or the count of receipts",
	  "必须限定金额（amount）或单数（count）" },
	{ "can't be true with *", "不能与 $1 同时使用" },
	{ "must be shelf with *", "有 $1 时必须是 shelf" },
	{ "must have one of spent, top_up, points and purchase_days",
	  "必须有 spent、top_up、points、purchase_days 中的一项" },
	{ "must be at least purchase_days", "不能小于 purchase_days" },
	{ "another tier has this name already", "已有同名等级" },
	{ "must be at most uses times list, *", "不能高于次数乘以单次原价，即 $1" },
	{ "must be at most the price, *", "不能高于售价 $1" },
	/* of rule_findings.c */
	{ "has all categories of the rule, so it covers nothing",
	  "包含了规则的全部分类，规则没有适用的商品" },
	{ "has no day between starts_at and ends_at",
	  "在 starts_at 与 ends_at 之间没有符合的日期" },
	{ "has no articles", "没有商品" },
	{ "names tiers, but the set defines none", "使用了等级，但规则文件没有定义等级" },
	{ "take * off from * on, so such goods are free", "满 $2 减 $1，等于白送" },
	{ "takes nothing off", "没有减去任何金额" },
	{ "is less than one discount of *", "不够一次优惠的金额 $1" },
	{ "fall: who buys for * gets less than who buys for *",
	  "优惠倒挂：买满 $1 反而比买满 $2 减得少" },
	{ "has no effect: only a member can meet the rule's conditions",
	  "不起作用：该规则的条件只有会员才能满足" },
	{ "has no effect without buy or repeat", "没有 buy 或 repeat 时不起作用" },
	{ "has no effect without steps or min_qty", "没有 steps 或 min_qty 时不起作用" },
	{ "has no effect: buy and get want as many pieces",
	  "不起作用：buy 与 get 已要求同样多的件数" },
	{ "can take * % off a receipt; at most * % are allowed",
	  "最多可减去小票金额的 $1 %，超过允许的 $2 %" },
	{ "never applies, because *, '*', comes first", "永远不会生效，因为 $1“$2”在前" },
	{ "never takes off more than *, '*'", "已被 $1“$2”取代：它的优惠不少于本条，本条不会生效" },
	{ "begins while others multiply, too: together they overflow",
	  "开始时还有其他倍数规则，合在一起会溢出" },
	{ "is above the highest top_up_max, *, so no card can pay it",
	  "高于各卡种单笔充值上限 top_up_max 的最大值 $1，任何卡都无法按此价购买" },
	{ "gives a bonus above the payment", "赠送金高于实付金额" },
	{ "gives less than the step before", "比上一档送得少" },
	{ "never gives more than *, '*'", "已被 $1“$2”取代：它的赠送不少于本条，本条不会生效" },
	{ "does not hold together with *, '*', whose bonus lasts longer",
	  "与 $1“$2”叠加时不适用：全部赠送金都按对方较长的有效期计算" },
	/* of HQ's rule_names.c */
	{ "'*' has paid members (*); keep it until their memberships end, and stop selling its plans",
	  "等级“$1”还有 $2 位付费会员。请保留该等级直至他们到期，只停售它的会员方案" },
	{ "'*' decides what its members (*) have included; give it an end date instead of removing it",
	  "“$1”还有 $2 位会员，删除会改变他们的包含项目。如需停售，请设置结束时间" },
	{ "the chain has no store '*'; remove it from the rule, or enrol it first",
	  "没有门店“$1”。请从规则中删去，或先添加该门店" },
	{ "the chain has no region '*'; remove it from the rule, or enrol it first",
	  "没有区域“$1”。请从规则中删去，或先添加该区域" },
	{ "the category '*' is not in the catalog, and was never sold; check its spelling",
	  "商品目录中没有分类“$1”，也从未售出过，请核对" },
	{ "the SKU '*' was never sold; check its spelling", "商品“$1”从未售出，请核对商品编码" },
	{ "* SKUs were never sold, such as '*'; check their spelling",
	  "有 $1 种商品从未售出（如“$2”），请核对商品编码" },
	/* of price lists */
	{ "must have two columns, sku and price", "必须有 sku 和 price 两列" },
	{ "sku must be 1 to 64 bytes of UTF-8", "sku 必须是 1 到 64 字节的 UTF-8 文字" },
	{ "price must be a whole number of fen", "price 必须是以分为单位的整数" },
	{ "line * has this article already", "第 $1 行已有此商品" },
	{ "too many articles", "商品过多" },
	{ "this price list is missing", "缺少这张价目表" },
	{ "its pieces must be texts or ranges of the old list, *",
	  "各片段须为文字或原文件中的区间，合计最大 8 MiB" },
	{ "has a NUL byte", "含有 NUL 字节" },
	/* of the catalog */
	{ "an option cannot be sold by weight", "做法或加料不能按重量销售" },
	{ "an article that is sold by weight cannot be ordered online", "称重商品不能线上点单" },
	{ "an article without a price cannot be ordered online", "没有售价的商品不能线上点单" },
	{ "must be whole hours from 0 to 720, or empty", "须为 0 至 720 的整数小时，或留空" },
	{ "is listed twice", "重复" },
	{ "must be patterns such as 21IIIIIAAAAAC: digits, I for the article, "
	  "A for fen or W for grams, X for a digit to ignore, and C or X at the end",
	  "须写成 21IIIIIAAAAAC 的形式：数字开头，I 为货号，A 为金额（分），W 为重量（克），X 为忽略的一位，末位为校验位 C 或 X" },
	{ "must be 1, 10 or 100 fen", "必须是 1、10 或 100（分）" },
	{ "is no CSV text; in Excel, save it as CSV UTF-8",
	  "不是 CSV 文本，请在 Excel 中另存为“CSV UTF-8”" },
	{ "is no heading of a catalog; *",
	  "不是商品目录的列名，第一行须有 sku、name、category 和 price_yuan" },
	{ "must be a quantity below a million, *", "必须是小于一百万的数量，例如 12 或 1.235" },
	{ "line * has a member price for another unit", "第 $1 行的会员价按另一种单位计" },
	{ "line * has another member price for this article", "与第 $1 行同一商品的会员价不同" },
	{ "another column has this heading already", "列名重复" },
	{ "the column * is missing", "缺少 $1 列" },
	{ "has no heading; put a text with commas in quotes",
	  "这一列没有列名；含逗号的文字请加引号" },
	{ "has a quote that is not closed, or a line break within a cell",
	  "引号没有配对，或单元格内有换行" },
	{ "the line ends before this column", "这一行缺少此列" },
	{ "a catalog has at most * rows", "商品目录最多 $1 行" },
	{ "must not be empty", "不能为空" },
	{ "is too long; it has at most * bytes, *", "过长，最多 $1 字节（一个汉字占 3 字节）" },
	{ "Excel has rounded this number; *",
	  "Excel 已把这个数字改成科学计数法，请将该列设为文本格式后重新输入" },
	{ "must be yuan from 0 to *, such as 128 or 128.50",
	  "必须是 0 到 $1 之间的金额（元），例如 128 或 128.50" },
	{ "version * was changed in the console or recovered, and this file would replace it; compare them "
	  "with rules diff, and then add --as *",
	  "第 $1 版是在控制台修改或恢复得到的，此文件会将其覆盖；请先用 rules diff 比较，再加上 --as $2 发布" },
	{ "HQ cannot verify version * of the rules; publish a rule file first",
	  "总部无法验证第 $1 版规则，请先发布一份规则文件" },
	{ "they do not fit version *, which waits for its time; publish it again, or call it off",
	  "这些修改与尚未生效的第 $1 版冲突，请先重新发布或取消该版" },
	{ "the stored list is not the one that was approved", "保存的修改内容与批准的不一致" },
	{ "an earlier change sets this already", "前面已有对同一项的修改" },
	{ "a list changes at most as many rules as a file can have",
	  "一次修改的规则数不能超过规则文件的上限" },
	{ "has only options, which an offer by quantity skips; choose them as articles",
	  "这些分类只有做法或加料，按件数的优惠不计它们；请改为指定商品" },
	{ "an option cannot have options", "做法本身不能再带做法" },
	{ "no option has the SKU '*'", "没有编码为“$1”的做法或加料" },
	{ "members pay * for '*', less than half of its price, *",
	  "“$2”的会员价 $1 不到售价 $3 的一半" },
	{ "members pay * for '*', less than its cost, *", "“$2”的会员价 $1 低于成本 $3" },
	{ "'*' sells for *, less than its cost, *", "“$1”的售价 $2 低于成本 $3" },
	{ "the member price of '*', *, is above its price, *", "“$1”的会员价 $2 高于售价 $3" },
	{ "* more articles have such prices", "另有 $1 种商品的价格同样可疑" },
	{ "names no rule, setting, row or cell", "没有指明规则、设置、商品或单元格" },
	{ "must be null, a rule with this id, or trimmed text for each cell",
	  "必须是 null、同一编号的规则，或首尾不带空格的单元格文字" },
	{ "needs the price that begins on this day", "还须填写从这一天起的新售价" },
	{ "needs the day on which it begins", "还须填写调价日期" },
	{ "must be a date such as 2027-02-01", "必须是日期，例如 2027-02-01" },
	{ "has more than two decimals; round it to fen", "最多两位小数，请精确到分" },
	{ "must be a whole number from * to *, or empty", "必须是 $1 到 $2 的整数，或留空" },
	{ "an earlier line calls this category '*'", "前面的行已把此分类命名为“$1”" },
	{ "must be yes or no", "必须是“是”或“否”" },
	{ "must have codes of up to 64 ASCII characters, *",
	  "每个编码最多 64 个半角字符，多个编码用空格分开" },
	{ "line * has the barcode * already", "第 $1 行已有条码 $2" },
	{ "line * has this article for the store * already", "第 $1 行已有门店 $2 的此商品" },
	{ "the chain has no store '*'; if Excel has dropped a leading 0, *",
	  "没有门店“$1”。如果 Excel 去掉了开头的 0，请将该列设为文本格式" },
	/* of receipts */
	{ "the points or discounts are too many", "积分或优惠过多" },
	{ "have amounts that are too large together", "金额合计过大" },
};

struct part {
	const char *at;
	size_t n;
};

/* Match a sentence with its pattern. Each * takes as little as it can. */
static bool matches(const char *s, const char *pattern, struct part *ret)
{
	size_t n = strcspn(pattern, "*");

	if (strncmp(s, pattern, n) != 0)
		return false;
	if (pattern[n] == '\0')
		return s[n] == '\0';
	s += n;
	pattern += n + 1;
	for (ret->at = s;; s++) {
		ret->n = (size_t)(s - ret->at);
		if (matches(s, pattern, ret + 1))
			return true;
		if (*s == '\0')
			return false;
	}
}

static void fill(const char *zh, const struct part *parts, char *ret, size_t cap)
{
	size_t len = 0;

	for (; *zh != '\0' && len + 1 < cap; zh++) {
		const struct part *part = &parts[zh[0] == '$' ? zh[1] - '1' : 0];

		if (*zh != '$') {
			ret[len++] = *zh;
			continue;
		}
		zh++;
		len += (size_t)snprintf(ret + len, cap - len, "%.*s", (int)part->n, part->at);
	}
	ret[len < cap ? len : cap - 1] = '\0';
}

static void translate(const char *en, char *ret, size_t cap)
{
	struct part parts[MAX_PARTS];

	for (size_t i = 0; i < sizeof(sentences) / sizeof(sentences[0]); i++) {
		if (matches(en, sentences[i].en, parts)) {
			fill(sentences[i].zh, parts, ret, cap);
			return;
		}
	}
	snprintf(ret, cap, "%s", en);
}

/* A line is "LOCATION: SENTENCE (line L, column C)", and may lack its first or its last part. The
 * location may be "LIST, line L", "LIST, line L, column C (HEADING)" or "line L, column C". */
const char *rule_words_zh(const char *english, char ret[RULE_TEXT_BYTES])
{
	char line[RULE_TEXT_BYTES / 2], words[RULE_TEXT_BYTES / 2],
		position[RULE_TEXT_BYTES / 4] = "";
	struct part parts[MAX_PARTS];
	char where[64] = "", *sentence = line;

	snprintf(line, sizeof(line), "%s", english);
	if (matches(line, "* (line *, column *)", parts)) {
		snprintf(where, sizeof(where), "（第 %.*s 行第 %.*s 列）", (int)parts[1].n,
			 parts[1].at, (int)parts[2].n, parts[2].at);
		line[parts[0].n] = '\0';
	}
	if (matches(line, "line *, column *: *", parts)) {
		snprintf(position, sizeof(position), "第 %.*s 行第 %.*s 列：", (int)parts[0].n,
			 parts[0].at, (int)parts[1].n, parts[1].at);
		sentence = line + (parts[2].at - line);
	} else if (matches(line, "*, line *, column * (*): *", parts)) {
		snprintf(position, sizeof(position), "%.*s 第 %.*s 行第 %.*s 列（%.*s）：",
			 (int)parts[0].n, parts[0].at, (int)parts[1].n, parts[1].at,
			 (int)parts[2].n, parts[2].at, (int)parts[3].n, parts[3].at);
		sentence = line + (parts[4].at - line);
	} else if (matches(line, "*, line *, column *: *", parts)) {
		snprintf(position, sizeof(position), "%.*s 第 %.*s 行第 %.*s 列：", (int)parts[0].n,
			 parts[0].at, (int)parts[1].n, parts[1].at, (int)parts[2].n, parts[2].at);
		sentence = line + (parts[3].at - line);
	} else if (matches(line, "*, line *: *", parts)) {
		snprintf(position, sizeof(position), "%.*s 第 %.*s 行：", (int)parts[0].n,
			 parts[0].at, (int)parts[1].n, parts[1].at);
		sentence = line + (parts[2].at - line);
	} else if (matches(line, "*: *", parts)) {
		snprintf(position, sizeof(position), "%.*s：", (int)parts[0].n, parts[0].at);
		sentence = line + (parts[1].at - line);
	}
	translate(sentence, words, sizeof(words));
	snprintf(ret, RULE_TEXT_BYTES, "%s%s%s", position, words, where);
	return ret;
}
