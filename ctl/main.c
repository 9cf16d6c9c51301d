/* tribctl: one command line for the whole chain. */
#include <curl/curl.h>
#include <locale.h>
#include <stdlib.h>
#include <unistd.h>

#include "ctl/commands.h"
#include "ctl/text.h"

#define RELEASE_NOW \
	{ "release", NULL, false, "release what the box held at once", "立即释放该主机持有的余额" }
#define EVEN_IF_HEARD                                                   \
	{ "yes", NULL, false, "even if the box was heard a minute ago", \
	  "即使一分钟内还收到过该主机的消息" }
#define REASON { "reason", "TEXT", true, "the reason, which is recorded", "操作原因，会被记录" }

static const struct command commands[] = {
	{ .noun = "store",
	  .verb = "list",
	  .en = "List all stores",
	  .zh = "列出全部门店",
	  .run = store_list },
	{ .noun = "store",
	  .verb = "show",
	  .positions = { { "CODE", true } },
	  .en = "Show one store",
	  .zh = "查看门店",
	  .run = store_show },
	{ .noun = "store",
	  .verb = "enroll",
	  .positions = { { "CODE", true } },
	  .options = { { "region", "N", true, "the region that it belongs to", "所属区域" },
		       { "entity", "NAME", false, "legal entity", "法人主体" },
		       { "time-zone", "TZ", false, "such as Asia/Shanghai",
			 "时区，例如 Asia/Shanghai" },
		       { "cutoff", "HH:MM", false,
			 "when its business day begins; until then the last one goes on",
			 "营业日开始的时间；此前的交易计入前一天" },
		       { "new-form", NULL, false, "accept a CODE unlike all others",
			 "确认使用与其他门店格式不同的代码" },
		       REASON },
	  .en = "Make a code with which a store joins the chain",
	  .zh = "生成门店入网码",
	  .run = store_enroll },
	{ .noun = "store",
	  .verb = "remove",
	  .positions = { { "CODE", true } },
	  .options = { REASON },
	  .en = "Remove a store that never had a box, such as a mistyped one",
	  .zh = "删除从未有主机入网的门店，例如输错代码的门店",
	  .run = store_remove },
	{ .noun = "store",
	  .verb = "move",
	  .positions = { { "CODE", true } },
	  .options = { { "region", "N", true, "its new region", "目标区域" }, REASON },
	  .en = "Move a store to another region; it finds its new relay by itself",
	  .zh = "将门店调到其他区域，门店会自行连接新的中继",
	  .run = store_move },
	{ .noun = "store",
	  .verb = "replace",
	  .positions = { { "CODE", true } },
	  .options = { { "stolen", NULL, false, "shut the old box out, as store revoke does",
			 "同时吊销旧主机，效果同 store revoke" },
		       RELEASE_NOW,
		       EVEN_IF_HEARD,
		       REASON },
	  .en = "Stop a store's box, and make a code for a new one",
	  .zh = "停用门店主机，并为新主机生成入网码",
	  .more_en =
		  "What the old box held is stranded: nobody can spend it until that box has sent its\n"
		  "last entry, or you release it. If the code is lost or too old, run this again.",
	  .more_zh =
		  "旧主机持有的余额将被冻结，直到它传完最后一条流水，或由人工释放。\n入网码丢失或过期时，再执行一次即可。",
	  .run = store_replace },
	{ .noun = "store",
	  .verb = "revoke",
	  .positions = { { "CODE", true } },
	  .options = { { "life", "N", false, "an earlier box, as store lives numbers it",
			 "吊销更早的某一代主机（代次见 store lives）" },
		       RELEASE_NOW,
		       EVEN_IF_HEARD,
		       REASON },
	  .en = "Shut out a store's box for ever, because it is stolen or lies",
	  .zh = "永久吊销被盗或造假的门店主机",
	  .more_en =
		  "What it has not sent yet is lost. What relays still bring goes into quarantine.",
	  .more_zh = "它尚未上传的流水不再接收；中继随后送达的流水一律隔离。",
	  .run = store_revoke },
	{ .noun = "store",
	  .verb = "accept",
	  .positions = { { "CODE", true }, { "BOX", true } },
	  .options = { REASON },
	  .en = "Let a box that was stopped as a copy go on as the store's box",
	  .zh = "认可一台被当作副本而停用的主机，由它继续营业",
	  .more_en =
		  "BOX is the name that tribctl doctor shows on that box. The store's other box stops for ever.",
	  .more_zh =
		  "BOX 是在该主机上执行 tribctl doctor 时显示的名称。门店的另一台主机将永久停用。",
	  .run = store_accept },
	{ .noun = "store",
	  .verb = "limit",
	  .positions = { { "CODE", false } },
	  .options = { { "set", "FEN", false, "the new limit, or \"default\"",
			 "新的限额（分），或 default" },
		       { "reason", "TEXT", false, "why it is changed", "修改原因" } },
	  .en = "Show or change how much value a store may fetch in a day",
	  .zh = "查看或修改门店每天可调取的余额上限",
	  .more_en =
		  "A third of it is for one hour. NEEDED would have been enough for the last 28 days.\n"
		  "Without CODE all stores are shown, and --set changes the chain's default.",
	  .more_zh =
		  "一小时内最多调取限额的三分之一。“实际所需”是最近 28 天够用的最低限额。\n不给 CODE 时列出全部门店，--set 修改的是连锁的默认值。",
	  .run = store_limit },
	{ .noun = "store",
	  .verb = "lives",
	  .positions = { { "CODE", true } },
	  .en = "List the boxes that a store has had, and what each still holds",
	  .zh = "列出门店历代主机及各自仍持有的余额",
	  .run = store_lives },
	{ .noun = "store",
	  .verb = "release",
	  .positions = { { "CODE", true } },
	  .options = { { "life", "N", false, "only of this box, as store lives numbers it",
			 "只释放这一代主机（代次见 store lives）" },
		       REASON },
	  .en = "Let customers spend what a store's old boxes held",
	  .zh = "释放门店旧主机持有的余额，供顾客使用",
	  .more_en =
		  "If an old box has spent some of it without telling us, the chain bears that loss.",
	  .more_zh = "如果旧主机已消费其中一部分而未上传，这部分损失由连锁企业承担。",
	  .run = store_release },
	{ .noun = "store",
	  .verb = "close",
	  .positions = { { "CODE", true } },
	  .options = { { "home", "CODE", false,
			 "its cards' new home; default: the region's first store",
			 "会员卡的新归属门店，默认为本区域第一家门店" },
		       RELEASE_NOW,
		       EVEN_IF_HEARD,
		       REASON },
	  .en = "Close a store for good; its cards work on in the others",
	  .zh = "永久闭店；其会员卡可在其他门店继续使用",
	  .more_en =
		  "Leave its box switched on and connected until store lives says that it has ended.",
	  .more_zh = "在 store lives 显示“已退役”之前，请保持该店主机开机联网。",
	  .run = store_close },
	{ .noun = "store",
	  .verb = "refund",
	  .positions = { { "TXN", true } },
	  .options = { REASON },
	  .en = "Ask two people to refund a top-up of a closed store",
	  .zh = "登记已停业门店的充值退款，待两人确认",
	  .run = store_refund },
	{ .noun = "store",
	  .verb = "set",
	  .positions = { { "CODE", true } },
	  .options = { { "cutoff", "HH:MM", false,
			 "when its business day begins; until then the last one goes on",
			 "营业日开始的时间；此前的交易计入前一天" },
		       { "time-zone", "TZ", false, "such as Asia/Shanghai",
			 "时区，例如 Asia/Shanghai" },
		       REASON },
	  .en = "Change when a store's business day begins",
	  .zh = "修改门店营业日的切换时间",
	  .more_en =
		  "The store follows as soon as it is connected. Entries that it has made stay on\n"
		  "their day. Its legal entity cannot be changed: the books are that entity's.",
	  .more_zh =
		  "门店联网后立即生效，已有流水的营业日不变。门店的法人主体不能修改，因为账目属于该主体。",
	  .run = store_set },
	{ .noun = "region",
	  .verb = "list",
	  .en = "List all regions",
	  .zh = "列出全部区域",
	  .run = region_list },
	{ .noun = "region",
	  .verb = "show",
	  .positions = { { "N", false } },
	  .en = "Show region N at HQ, or (--relay) a region's stores by its relay",
	  .zh = "查看区域 N（总部），或用 --relay 由区域中继查看其门店",
	  .more_en =
		  "With --relay URL, and TRIB_TOKEN from the relay's admin.token, the relay itself shows\n"
		  "what passed through it, even if it cannot reach headquarters. For each store:\n"
		  "\n"
		  "  state, last_seen  online or offline; when it was last known to run\n"
		  "  unsent            entries that headquarters has not booked yet\n"
		  "  business_day      its latest one, with top_ups, sales and refunds of that day in minor\n"
		  "                    units; refunds are of both, without cancelled ones\n"
		  "  liability         principal and bonus held there or on the way to it\n"
		  "  from_seq          the first entry counted: if above 1, the relay was added later, and the\n"
		  "                    store holds at least what is shown\n"
		  "  uncounted         entries in no sum: invalid, or only just received",
	  .more_zh =
		  "使用 --relay URL（TRIB_TOKEN 取中继的 admin.token）时，由中继按经过它的流水直接回答，\n"
		  "总部无法连接时也可使用。每家门店包括：\n"
		  "\n"
		  "  state, last_seen  在线（online）或离线（offline）；确知其运行的最近时间\n"
		  "  unsent            总部尚未入账的流水数\n"
		  "  business_day      最近营业日，及当日充值 top_ups、消费 sales、退款 refunds，单位为分；\n"
		  "                    退款含消费与充值的退款，已撤销的不计\n"
		  "  liability         该店持有及在途的本金与赠送金\n"
		  "  from_seq          计入的第一条流水：大于 1 表示中继后来才启用，门店实际持有不少于所示\n"
		  "  uncounted         未计入的流水数：内容有误，或刚刚收到",
	  .run = region_show },
	{ .noun = "region",
	  .verb = "enroll",
	  .positions = { { "N", true } },
	  .options = { { "name", "NAME", false, "the region's name", "区域名称" }, REASON },
	  .en = "Make a code with which a region's relay joins the chain",
	  .zh = "生成区域中继入网码",
	  .run = region_enroll },
	{ .noun = "region",
	  .verb = "replace",
	  .positions = { { "N", true } },
	  .options = { REASON },
	  .en = "Make a code with which a new relay takes the place of a lost one",
	  .zh = "生成入网码，用新中继接替损坏或丢失的中继",
	  .more_en =
		  "Nothing changes until the code is used. Then the stores find the new relay by themselves.",
	  .more_zh = "入网码使用之前一切照旧；使用之后，各门店会自行找到新中继。",
	  .run = region_replace },
	{ .noun = "lane",
	  .verb = "list",
	  .en = "List the lanes that a store has paired (--store URL)",
	  .zh = "列出门店已配对的收银台（用 --store 指定门店）",
	  .run = lane_list },
	{ .noun = "lane",
	  .verb = "pair",
	  .options = { { "lane", "N", true, "the lane's number", "收银台编号" },
		       { "label", "TEXT", false, "a name for it", "收银台名称" },
		       { "numbers", "unique|daily", false,
			 "daily: the till's order numbers start anew each business day",
			 "设为 daily 时，该收银台的订单号每个营业日重新开始" },
		       { "prices", "till|chain", false,
			 "chain: promotions apply to a sale that has only an amount, too",
			 "设为 chain 时，只传金额、不传商品的消费也按总部规则计价" },
		       { "manager", NULL, false,
			 "it may close a business day early, and put larger refunds onto cards",
			 "店长收银台：可提前日结，并可将较大金额的退款退到卡上" } },
	  .en = "Make a code with which a till pairs with its store (--store URL)",
	  .zh = "生成收银台配对码（用 --store 指定门店）",
	  .more_en =
		  "Asks the store itself: --store URL, and TRIB_TOKEN from the store's admin.token.\n"
		  "The till sends the code to URL/v1/pair before it expires, and gets a token; the lane's\n"
		  "old token then becomes invalid. If the store listens on the shop's network, the answer\n"
		  "also has its address there and the fingerprint of its certificate: a till there must\n"
		  "compare the fingerprint, or pin the key, before it sends anything.",
	  .more_zh =
		  "直接访问门店：--store URL，TRIB_TOKEN 取门店的 admin.token。\n"
		  "收银台在有效期内将配对码发送到 URL/v1/pair，即得到令牌，该收银台原有的令牌随之失效。\n"
		  "若门店在店内网络上监听，结果中还有地址与证书指纹：网络上的收银台须先核对指纹\n"
		  "或固定公钥，再发送任何内容。",
	  .run = lane_pair },
	{ .noun = "lane",
	  .verb = "revoke",
	  .options = { { "lane", "N", true, "the lane's number", "收银台编号" }, REASON },
	  .en = "Revoke a lane's token and its pairing code at once (--store URL)",
	  .zh = "立即吊销收银台的令牌与配对码（用 --store 指定门店）",
	  .run = lane_revoke },
	{ .noun = "account",
	  .verb = "list",
	  .options = { { "expiring", "DAYS", true, "what expires within so many days; 0: today",
			 "列出多少天之内到期的，0 为今天" },
		       { "after", "PLACE", false, "go on where an earlier list ended",
			 "从上一次列表结束的位置继续" } },
	  .en = "List the accounts of which value expires soon",
	  .zh = "列出余额即将到期的账户",
	  .more_en =
		  "There is a row for each account and day: `expires` is the last day on which that bonus\n"
		  "and principal can be spent, counted from today at the account's home store. One call\n"
		  "lists at most 100,000 rows or a little more; if there are others, it says how to go on, and\n"
		  "its exit code is 6.",
	  .more_zh = "每个账户每个到期日一行：expires 是该笔赠送金与本金可以使用的最后一天，\n"
		     "“今天”以账户开户店的日期为准。一次最多列出约 100,000 行；若还有更多，会提示\n"
		     "如何继续，退出码为 6。",
	  .run = account_list },
	{ .noun = "account",
	  .verb = "revive",
	  .positions = { { "ACCOUNT", false } },
	  .options = { { "card-file", "FILE", false, "read the card number from FILE; - is stdin",
			 "从文件读取卡号，- 为标准输入" },
		       REASON },
	  .en = "Bring back money that was paid in and has expired",
	  .zh = "恢复已到期作废的本金",
	  .more_en =
		  "All principal of the account that expired and was not brought back yet can be spent\n"
		  "again, and never expires. Gifts stay expired.",
	  .more_zh = "该账户已到期作废且尚未恢复的本金可以重新使用，并且不再到期。赠送金不予恢复。",
	  .run = account_revive },
	{ .noun = "account",
	  .verb = "show",
	  .positions = { { "ACCOUNT", false } },
	  .options = { { "card-file", "FILE", false, "read the card number from FILE; - is stdin",
			 "从文件读取卡号，- 为标准输入" },
		       { "activities", "N", false,
			 "at a store: the account's newest N operations there",
			 "用于门店：该账户在该店的最近 N 笔业务" } },
	  .en = "Show an account, by its id or a card",
	  .zh = "按账户号或卡号查看账户",
	  .more_en =
		  "A card number is read from a file or stdin, so that no list of\n"
		  "processes shows it: tribctl account show --card-file - <card.txt\n"
		  "\n"
		  "ACCOUNT may also be a UUID, as in the reporting views.\n"
		  "With --relay URL a region's relay shows which of its stores hold the account.",
	  .more_zh = "卡号从文件或标准输入读取，不会出现在进程列表中：\n"
		     "tribctl account show --card-file - <card.txt\n"
		     "\n"
		     "ACCOUNT 也可以是报表视图中的 UUID。\n"
		     "使用 --relay URL 时由区域中继说明该区域内哪些门店持有此账户。",
	  .run = account_show },
	{ .noun = "tier",
	  .verb = "list",
	  .positions = { { "TIER", false } },
	  .options = { { "after", "PLACE", false, "go on where an earlier list ended",
			 "从上一次列表结束的位置继续" } },
	  .en = "List the tiers, or the accounts that have one",
	  .zh = "列出会员等级，或某个等级的账户",
	  .more_en =
		  "`until` is the tier's last day, unless the member keeps it then. `reason` is there if a\n"
		  "person gave it. Long lists end as those of account list do.",
	  .more_zh =
		  "until 是等级的最后一天，届时满足保级条件则顺延。人工授予的等级会显示原因（reason）。\n"
		  "列表很长时，继续的方法与 account list 相同。",
	  .run = tier_list },
	{ .noun = "tier",
	  .verb = "set",
	  .positions = { { "ACCOUNT", false }, { "TIER", false } },
	  .options = { { "until", "DATE", false, "its last day, such as 2027-01-31",
			 "截止日期（含当天），例如 2027-01-31" },
		       { "revoke", NULL, false, "take back the tier that was given by hand",
			 "撤回人工授予的等级" },
		       { "card-file", "FILE", false, "read the card number from FILE; - is stdin",
			 "从文件读取卡号，- 为标准输入" },
		       REASON },
	  .en = "Give an account a tier by hand, up to a last day",
	  .zh = "人工授予账户等级，直到截止日期",
	  .more_en =
		  "It replaces a tier that was given before. A higher one that the member has earned, or\n"
		  "earns later, still counts. The answer is the tier that the account has now.",
	  .more_zh = "此前人工授予的等级会被替换。会员已经达到或以后达到的更高等级仍然有效。\n"
		     "命令输出账户现在的等级。",
	  .run = tier_set },
	{ .noun = "journal",
	  .verb = "show",
	  .positions = { { "STORE", false } },
	  .options = { { "from", "SEQ", false, "the first entry to show", "起始序号" },
		       { "limit", "N", false, "show at most N entries", "最多条数" },
		       { "incarnation", "N", false,
			 "entries of that incarnation; default: the newest",
			 "指定代次，默认最新" } },
	  .en = "Show a store's journal, at HQ or (--store) in the store itself",
	  .zh = "查看门店流水（总部，或用 --store 直接查看门店）",
	  .run = journal_show },
	{ .noun = "journal",
	  .verb = "verify",
	  .positions = { { "STORE", false } },
	  .en = "Verify hashes and signatures of a journal; without STORE, of all",
	  .zh = "校验流水的哈希与签名；不给出 STORE 则校验全部",
	  .run = journal_verify },
	{ .noun = "books",
	  .verb = "check",
	  .en = "Recompute the books from the journals; exit code 5 where they differ",
	  .zh = "由流水重算账目；有差异时退出码为 5",
	  .run = books_check },
	{ .noun = "books",
	  .verb = "resume",
	  .options = { { "give-up", NULL, false, "also stop waiting for entries that only they have",
			 "同时放弃只有它们才有的流水" },
		       REASON },
	  .en = "Let headquarters go on without relays and shops that stay silent",
	  .zh = "不再等待失联的中继和门店，让总部继续运行",
	  .more_en = "If the books were set back, what these were granted can be spent twice.",
	  .more_zh = "如果账目已回退，此前调拨给它们的余额可能被重复消费。",
	  .run = books_resume },
	{ .noun = "user",
	  .verb = "add",
	  .positions = { { "NAME", true } },
	  .en = "Give a person a token with which to read, propose and approve",
	  .zh = "添加用户并生成个人令牌，用于查看、提议和批准",
	  .run = user_add },
	{ .noun = "exception",
	  .verb = "list",
	  .options = { { "all", NULL, false, "the closed ones too", "包括已处理的" } },
	  .en = "List what a person has to decide",
	  .zh = "列出待人工处理的异常",
	  .run = exception_list },
	{ .noun = "exception",
	  .verb = "show",
	  .positions = { { "ID", true } },
	  .en = "Show an exception, what its entry lacks, and what was proposed",
	  .zh = "查看异常的详情、差额与处理提议",
	  .run = exception_show },
	{ .noun = "exception",
	  .verb = "propose",
	  .positions = { { "ID", true }, { "ACTION", true } },
	  .options = { { "to", "LEDGER", false, "the ledger account that bears a write-off",
			 "承担核销金额的科目" },
		       { "through", "ID", false, "all of this box's entries up to that exception",
			 "一并处理这台主机的流水，直到该异常编号为止" },
		       REASON },
	  .en = "Propose how an exception ends, with your own token",
	  .zh = "提议异常的处理办法（须用个人令牌）",
	  .more_en =
		  "ACTION is one of these:\n"
		  "\n"
		  "  judge_anew  book the account's entries in order, up to the first that still fails\n"
		  "  write_off   book this entry as the shop made it, then judge the others anew. What it\n"
		  "              lacks goes --to chain_loss, receivable, promotion_cost or rounding\n"
		  "  refund      pay back what store refund has noted\n"
		  "  discard     leave out an entry of a revoked box\n"
		  "  close       for an exception that holds no entry",
	  .more_zh =
		  "ACTION 可以是：\n"
		  "\n"
		  "  judge_anew  重新审核：该账户的流水按顺序入账，遇到仍不通过的即停止\n"
		  "  write_off   核销：本条按门店所记入账，其余重新审核。差额计入 --to 指定的科目：\n"
		  "              chain_loss、receivable、promotion_cost 或 rounding\n"
		  "  refund      退还 store refund 登记的充值\n"
		  "  discard     作废已吊销主机的流水\n"
		  "  close       关闭：用于没有待入账流水的异常",
	  .run = exception_propose },
	{ .noun = "exception",
	  .verb = "approve",
	  .positions = { { "ID", true } },
	  .options = { { "proposal", "N", false, "only if this is the one that waits",
			 "仅当待批的是该编号的提议时才批准" } },
	  .en = "Approve another person's proposal; exit code 6 if entries stay unbooked",
	  .zh = "批准他人的提议；仍有流水未入账时退出码为 6",
	  .run = exception_approve },
	{ .noun = "exception",
	  .verb = "reject",
	  .positions = { { "ID", true } },
	  .options = { REASON },
	  .en = "Reject the proposal for an exception, or take back your own",
	  .zh = "驳回异常的处理提议，或撤回自己的提议",
	  .run = exception_reject },
	{ .noun = "rules",
	  .verb = "check",
	  .positions = { { "FILE", true } },
	  .options = { { "max-share", "PERCENT", false,
			 "the most that one rule may take off a receipt",
			 "单条规则最多可减去小票金额的百分比" } },
	  .en = "Check a rule file and its price lists, offline",
	  .zh = "离线检查规则文件及其价目表",
	  .more_en =
		  "Names each mistake with its line and column: first what makes the file useless, then rules\n"
		  "that can never apply, that give less to who buys more, or that give away too much.\n"
		  "Exit code 1: there is such a mistake.",
	  .more_zh =
		  "逐项指出错误所在的行与列：先是使文件无法使用的错误，再是永远不会生效、买得越多反而优惠越少、\n"
		  "或让利过多的规则。有此类错误时退出码为 1。",
	  .run = rules_check },
	{ .noun = "rules",
	  .verb = "price",
	  .positions = { { "RULES", true }, { "RECEIPT", true } },
	  .en = "Tell what a receipt costs by a rule file, and why, offline",
	  .zh = "离线计算小票按规则应付多少，并说明原因",
	  .more_en =
		  "RECEIPT is a JSON file, or - for standard input:\n"
		  "\n"
		  "  {\"at\": \"2026-12-16T18:30:00+08:00\", \"tier\": \"vip\",\n"
		  "   \"lines\": [{\"sku\": \"TEA-1\", \"category\": \"tea\", \"qty\": 1000, \"amount\": 1200}]}\n"
		  "\n"
		  "Amounts are fen, qty is in thousandths, and at is read as the shop's own time. Also known:\n"
		  "min_price of a line, account_type, birthday, first_purchase, store, region, coupons,\n"
		  "use_points, tenders, and returns: [{\"line\": 1, \"qty\": 1000}]. A list of receipts gets a\n"
		  "list of answers. With -o json, not_applied says of each rule why it did nothing.",
	  .more_zh =
		  "RECEIPT 是 JSON 文件，- 表示标准输入：\n"
		  "\n"
		  "  {\"at\": \"2026-12-16T18:30:00+08:00\", \"tier\": \"vip\",\n"
		  "   \"lines\": [{\"sku\": \"TEA-1\", \"category\": \"tea\", \"qty\": 1000, \"amount\": 1200}]}\n"
		  "\n"
		  "金额单位为分，qty 以千分之一件计，at 按门店当地时间理解。还可以给出：各行的 min_price，以及\n"
		  "account_type、birthday、first_purchase、store、region、coupons、use_points、tenders 和\n"
		  "returns: [{\"line\": 1, \"qty\": 1000}]。给出多张小票的列表时，逐张作答。使用 -o json 时，\n"
		  "not_applied 说明各规则未生效的原因。",
	  .run = rules_price },
	{ .noun = "rules",
	  .verb = "diff",
	  .positions = { { "RULES", true }, { "NEWER", false } },
	  .en = "List what differs between two rule sets",
	  .zh = "列出两套规则的差异",
	  .more_en =
		  "Each is a rule file, or the number of a published version. If only one is named, it is\n"
		  "compared with the version that was published last. Exit code 5: they differ.",
	  .more_zh =
		  "参数可以是规则文件，也可以是已发布的版本号。只给一个时，与最近发布的版本比较。\n"
		  "有差异时退出码为 5。",
	  .run = rules_diff },
	{ .noun = "rules",
	  .verb = "try",
	  .positions = { { "FILE", true } },
	  .options = { { "since", "DATE", true, "the first business day, or yesterday",
			 "起始营业日，也可写 yesterday" },
		       { "until", "DATE", false, "the last one; default: up to now",
			 "截止营业日，默认到现在" } },
	  .en = "Tell what a rule file would have cost on past days",
	  .zh = "用过去的小票试算规则文件的成本",
	  .more_en =
		  "Prices the booked sales and top-ups anew, and changes nothing. Each keeps its time, tier and\n"
		  "coupons, so a rule that begins later costs nothing here. Refunds and cancels are not taken\n"
		  "off. Amounts are fen. -o csv has one row for each shop and rule.",
	  .more_zh =
		  "将已入账的消费和充值重新计价，不改动任何数据。小票的时间、等级和优惠券保持原样，\n"
		  "因此尚未开始的规则不产生成本；退款和撤销不扣除。金额单位为分。-o csv 按门店和规则逐行列出。",
	  .run = rules_try },
	{ .noun = "rules",
	  .verb = "publish",
	  .positions = { { "FILE", true } },
	  .options = { REASON,
		       { "at", "TIME", false,
			 "when it takes effect, in each store's own time: 2026-12-01T09:00",
			 "生效时间，按各门店当地时间，如 2026-12-01T09:00" },
		       { "as", "VERSION", false, "publish only if it becomes this version",
			 "仅当发布后恰为此版本号时才发布" },
		       { "dry-run", NULL, false,
			 "publish nothing; only name the stores that are too old",
			 "不发布，只列出程序过旧的门店" } },
	  .en = "Check a rule set and publish it to all stores",
	  .zh = "检查规则并发布到全部门店",
	  .run = rules_publish },
	{ .noun = "rules",
	  .verb = "show",
	  .positions = { { "VERSION", false } },
	  .en = "List the published rule sets, or show one",
	  .zh = "列出已发布的规则，或查看某一版本",
	  .run = rules_show },
	{ .noun = "db",
	  .verb = "migrate",
	  .options = { { "postgres", "CONNINFO", false, "the database; default: TRIB_POSTGRES",
			 "数据库连接串，默认取 TRIB_POSTGRES" },
		       { "dir", "DIR", false,
			 "where the migrations are; default: as installed, else ./migrations",
			 "迁移脚本目录，默认为安装位置，其次为 ./migrations" } },
	  .en = "Bring HQ's database to this version",
	  .zh = "将总部数据库升级到当前版本",
	  .more_en = "Each NNNN_name.sql runs once, in order, in a transaction of its own. Put a\n"
		     "password into PGPASSFILE or PGPASSWORD, not into CONNINFO.",
	  .more_zh = "每个 NNNN_名称.sql 按顺序各执行一次，各自为一个事务。密码应放在 PGPASSFILE\n"
		     "或 PGPASSWORD 中，而不是写在 CONNINFO 里。",
	  .run = db_migrate },
	{ .noun = "db",
	  .verb = "protect",
	  .options = { { "postgres", "CONNINFO", false, "the database; default: TRIB_POSTGRES",
			 "数据库连接串，默认取 TRIB_POSTGRES" } },
	  .en = "Limit the logins for reports, and list which regions each sees",
	  .zh = "限制报表账号，并列出各账号可见的区域",
	  .more_en =
		  "A login that can only read can still use up the database's connections, locks or disk,\n"
		  "and then nothing is booked any more. Run this as a superuser of PostgreSQL, and again\n"
		  "after you made a login. Stricter limits that you set yourself stay.",
	  .more_zh =
		  "只读登录仍可能占满数据库的连接、锁或磁盘，导致无法入账。请以 PostgreSQL 超级用户执行，\n"
		  "每次新建登录后再执行一次。自行设置的更严格的限制保持不变。",
	  .run = db_protect },
	{ .noun = "doctor",
	  .en = "Find out what is wrong with a store, a relay or headquarters, and what to do",
	  .zh = "诊断门店、区域中继或总部：问题、原因与处理办法",
	  .options = { { "config", "FILE", false,
			 "examine the service with this configuration, on its own machine",
			 "检查本机上使用该配置文件的服务，令牌自动读取" } },
	  .more_en =
		  "Asks each service to examine itself, and says what is wrong, why, and what to do.\n"
		  "On the machine itself, as root, it needs no options: it examines every service that\n"
		  "has a configuration in /etc/tributary. If a service does not answer, it examines the\n"
		  "configuration, disk, keys, port and database from outside.\n"
		  "\n"
		  "Exit code 0: nothing is wrong, though there may be warnings; 1: there is a problem.\n"
		  "With -o json each finding is an object with service, name, at, check, state (ok, warning\n"
		  "or problem), code, found, cause and fix, and what was measured; -o csv has the first nine.",
	  .more_zh =
		  "询问各服务的自检结果，说明问题、原因与处理办法。在服务所在机器上以 root 运行时无需任何参数：\n"
		  "凡在 /etc/tributary 中有配置的服务都会检查。没有回应的服务将从外部检查：配置、磁盘、密钥、\n"
		  "端口与数据库。\n"
		  "\n"
		  "退出码 0：没有故障，但可能有需注意的事项；1：存在故障。\n"
		  "使用 -o json 时，每项结果包含 service、name、at、check、state（ok、warning 或 problem）、\n"
		  "code、found、cause、fix 以及测量值；-o csv 只有前九项。",
	  .run = doctor },
	{ .noun = "version",
	  .en = "Show tribctl's version, and those of the services named",
	  .zh = "显示 tribctl 及所指定服务的版本",
	  .run = version_show },
};

int main(int argc, char **argv)
{
	struct ctl ctl = { .format = FORMAT_TABLE };
	const char *no_color = getenv("NO_COLOR"), *term = getenv("TERM");
	struct args args;
	int code;

	/* Whatever the environment says, we print UTF-8 and measure the width of UTF-8 text. */
	(void)setlocale(LC_CTYPE, "C.UTF-8");
	text_set_lang(text_lang_of_environment());
	ctl.color = isatty(STDOUT_FILENO) && (no_color == NULL || *no_color == '\0') &&
		    (term == NULL || term[0] != 'd');
	if (args_parse(argc, argv, commands, sizeof(commands) / sizeof(commands[0]), &ctl, &args,
		       &code) != 0)
		return code;
	(void)curl_global_init(CURL_GLOBAL_DEFAULT);
	code = args.command->run(&ctl, &args);
	curl_global_cleanup();
	return code;
}
