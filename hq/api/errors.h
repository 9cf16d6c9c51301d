/* The errors that only HQ's API has: one table, with the status and the texts of each. Errors that the tills' API has
 * too, such as `bad_value`, are in common/io/http/api_error.h. */
#ifndef TRIB_HQ_ERRORS_H
#define TRIB_HQ_ERRORS_H

#include <jansson.h>

struct http_request;

/* Each error has a name, an HTTP status, the code that clients see, and a Chinese and an English
 * text that say what to do. Several errors may share a code. A text may have `{}` as a placeholder
 * for an argument.
 *
 * SQL names an error in lower case and without the prefix: 'bill_closed' is HQ_ERROR_BILL_CLOSED.
 * So search the SQL too before you rename one. */
/* clang-format off */
#define HQ_ERRORS(X) \
	/* Any call */ \
	X(HQ_ERROR_DATABASE_BUSY, 503, "database_busy", \
	  "数据库繁忙，请稍后重试。", \
	  "The database was busy; try again in a moment.") \
	X(HQ_ERROR_DATABASE_UNAVAILABLE, 503, "database_unavailable", \
	  "暂时无法访问数据库，请稍后重试。", \
	  "The database cannot be reached; try again in a moment.") \
	X(HQ_ERROR_ARCHIVE_UNAVAILABLE, 503, "archive_unavailable", \
	  "所需的流水已归档，而归档库暂时无法读取。请稍后重试，或请运维人员执行 tribctl doctor。", \
	  "This needs archived entries, and the archive cannot be read. Try again later, or have " \
	  "an operator run tribctl doctor.") \
	X(HQ_ERROR_STANDBY, 503, "standby", \
	  "这台机器上的总部程序处于备用状态。请使用总部的服务地址，或另一台机器。", \
	  "This trib-hq is the standby. Use HQ's service address, or the other machine.") \
	X(HQ_ERROR_REPORT_COMPUTING, 503, "report_computing", \
	  "总部正在后台计算这份报表，卡量很大时可能需要几分钟。请稍后重试。", \
	  "HQ is computing this report in the background. With many cards that takes some minutes; " \
	  "try again later.") \
	X(HQ_ERROR_EXPORT_BUSY, 503, "export_busy", \
	  "总部正在生成其他导出文件，请一分钟后重试。", \
	  "HQ is writing other exports; try again in a minute.") \
	X(HQ_ERROR_EXPORT_TOO_LARGE, 409, "export_too_large", \
	  "导出的数据超过 300 万行，或耗时超过 15 分钟。请缩小筛选范围，分批导出。", \
	  "The export has more than 3 million rows, or takes more than 15 minutes. Narrow the " \
	  "filters, and export it in parts.") \
	X(HQ_ERROR_EXPORT_NO_SPACE, 503, "export_no_space", \
	  "总部无法写入导出文件，可能是磁盘空间不足。请缩小筛选范围，或请运维人员检查总部数据目录所在的磁盘。", \
	  "HQ cannot write the file, probably for lack of disk space. Narrow the filters, or have " \
	  "the disk of HQ's data folder checked.") \
	X(HQ_ERROR_OPT_OUT_NOT_NOTED, 503, "opt_out_not_noted", \
	  "更改已生效，但未能记入总部的数据目录，恢复数据库时会丢失。请运维人员检查总部的磁盘，然后重新执行。", \
	  "The change is in effect, but HQ could not note it in its data folder, so a database restore would " \
	  "undo it. Have HQ's disk checked, and then repeat the change.") \
	X(HQ_ERROR_BOOKS_UNVERIFIED, 409, "books_unverified", \
	  "总部尚未确认账目是最新的，暂不作任何决定。“设置 › 诊断”或 tribctl doctor 会说明在等什么。", \
	  "HQ decides nothing until it knows that its books are up to date. Settings › Diagnostics " \
	  "or tribctl doctor says what it waits for.") \
	X(HQ_ERROR_ACCOUNT_RECOVERING, 409, "books_unverified", \
	  "总部恢复备份后，该账户的余额尚未核清。请让各门店联网，并在“异常”中查看这张卡。", \
	  "This account's balance is not settled yet after a restore of HQ. Bring all stores " \
	  "online, and look for this card under Exceptions.") \
	X(HQ_ERROR_ANSWER_NOT_KEPT, 409, "already_done", \
	  "使用该 Idempotency-Key 的请求已执行过；其结果含有个人信息，未予保存。", \
	  "A request with this Idempotency-Key has been done. Its answer was personal, and is not kept.") \
	X(HQ_ERROR_OUTCOME_UNKNOWN, 409, "outcome_unknown", \
	  "该请求仍在处理，或曾被中断。请先查看是否已生效；如未生效，请换一个 Idempotency-Key 重发。", \
	  "This request is still under way, or it was broken off. Look whether it was done; " \
	  "if not, send it with a new Idempotency-Key.") \
	/* Users and their rights */ \
	X(HQ_ERROR_TOKEN_ENDED, 401, "token_ended", \
	  "令牌已到期。请重新登录，或用 tribctl user token 换发。", \
	  "This token has ended. Sign in again, or get a new one with tribctl user token.") \
	X(HQ_ERROR_ROOT_TOKEN_FROM_OUTSIDE, 403, "forbidden", \
	  "总部主机上的令牌（如 admin.token）不能经代理或公网使用。请在总部主机上使用，或以用户身份登录。", \
	  "The tokens of HQ's machine, such as admin.token, do not work through a proxy or from the Internet. " \
	  "Use them on that machine, or sign in as a user.") \
	X(HQ_ERROR_WRONG_PASSWORD, 401, "wrong_password", \
	  "用户名或密码不正确。", \
	  "The name or the password is wrong.") \
	X(HQ_ERROR_WRONG_ADMIN_TOKEN, 401, "wrong_password", \
	  "管理员令牌不正确。请输入总部数据目录中 admin.token 文件的内容。", \
	  "That is not the administrator's token. Enter the contents of admin.token in HQ's data folder.") \
	X(HQ_ERROR_ADMIN_ONLY_MANAGES_USERS, 403, "forbidden", \
	  "已启用双人审批，管理员令牌只能管理用户。请使用个人令牌。", \
	  "Now that a second user may approve, the administrator's token only manages users. Use " \
	  "your own token.") \
	X(HQ_ERROR_NOT_FOR_COUNTERS, 403, "forbidden", \
	  "收银端不能执行此操作，请使用管理后台。", \
	  "A counter cannot do this. Use the console.") \
	X(HQ_ERROR_STAFF_LACKS_RIGHT, 403, "forbidden", \
	  "该员工没有此项权限，或已被停用。请换有权限的员工登录。", \
	  "This employee lacks the right, or is disabled. Have an employee with the right sign in.") \
	X(HQ_ERROR_NEEDS_ADMIN, 403, "forbidden", \
	  "只有负责人和管理员令牌可以管理用户。", \
	  "Only an owner or the administrator's token manages users.") \
	X(HQ_ERROR_USERS_NEED_SESSION, 403, "forbidden", \
	  "个人令牌不能管理用户，请登录管理后台操作。", \
	  "A user's token cannot manage users. Sign in to the console for this.") \
	X(HQ_ERROR_SIGN_IN_TOO_OLD, 401, "sign_in_too_old", \
	  "管理用户前请重新登录。", \
	  "Sign in again to manage users.") \
	X(HQ_ERROR_OWN_USER, 403, "forbidden", \
	  "不能更改、重置或停用本人，请由另一位负责人或管理员操作。", \
	  "You cannot change, reset or disable your own user. Ask another owner, or the administrator.") \
	X(HQ_ERROR_ROLE_LACKS_RIGHT, 403, "forbidden", \
	  "您的角色无权执行此操作。", \
	  "Your role does not allow this.") \
	X(HQ_ERROR_NEEDS_ALL_REGIONS, 403, "forbidden", \
	  "此操作涉及整个连锁，而您只能查看自己的门店。", \
	  "This is about the whole chain, and you see only your own stores.") \
	X(HQ_ERROR_NEEDS_USER_TOKEN, 403, "forbidden", \
	  "此操作须使用个人令牌，可用 tribctl user add 创建。", \
	  "This needs a user's own token; tribctl user add makes one.") \
	X(HQ_ERROR_NEEDS_SIGN_IN, 403, "forbidden", \
	  "此操作须先重新输入密码（tribctl 请加 --sign-in）。还没有密码的，请管理员执行 tribctl user reset。", \
	  "Enter your password again for this (in tribctl: --sign-in). If you have none, ask the " \
	  "administrator for tribctl user reset.") \
	X(HQ_ERROR_NOT_OWN_CREDENTIALS, 403, "forbidden", \
	  "密码、动态码和令牌只能由本人设置。本人无法登录时，请管理员用 tribctl user reset 生成邀请码。", \
	  "Users set their own password, TOTP and token. If one cannot sign in, the administrator " \
	  "makes an invitation with tribctl user reset.") \
	X(HQ_ERROR_INVITATION_INVALID, 409, "invitation_invalid", \
	  "邀请码不正确、已使用或已过期。请核对，或请管理员重新生成（tribctl user reset）。", \
	  "This invitation is wrong, used or expired. Check it, or ask the administrator for a new " \
	  "one (tribctl user reset).") \
	X(HQ_ERROR_WEAK_PASSWORD, 409, "weak_password", \
	  "这个密码太容易被猜到。请换一个，例如几个互不相关的词连在一起，不要用自己或公司的名字。", \
	  "This password is too easy to guess. Choose another, such as several unrelated words, " \
	  "without your name or the chain's.") \
	X(HQ_ERROR_NO_DICTIONARY, 503, "no_dictionary", \
	  "总部主机缺少常见密码词典，无法检查新密码。请运维人员安装 cracklib-runtime 后重试。", \
	  "HQ's host lacks the dictionary of common passwords. Ask the sysadmin to install " \
	  "cracklib-runtime, and try again.") \
	X(HQ_ERROR_CODE_NEEDED, 401, "code_needed", \
	  "请再输入身份验证器上的动态码，或一个恢复码。", \
	  "Also enter the code of your authenticator app, or a recovery code.") \
	X(HQ_ERROR_WRONG_CODE, 401, "wrong_code", \
	  "动态码不正确或已用过。请等下一个动态码，或改用恢复码。", \
	  "The code is wrong, or was used before. Wait for the next one, or use a recovery code.") \
	X(HQ_ERROR_NEEDS_TOTP, 403, "totp_needed", \
	  "您须先设置动态码：请在管理后台设置，或执行 tribctl user totp。", \
	  "You must first set up TOTP: in the console, or with tribctl user totp.") \
	X(HQ_ERROR_TOTP_NOT_BEGUN, 409, "totp_not_begun", \
	  "本次登录尚未获取密钥，请重新开始设置动态码。", \
	  "This session has no new secret. Begin the setup of TOTP again.") \
	X(HQ_ERROR_TOTP_MISMATCH, 409, "totp_mismatch", \
	  "动态码与新密钥不符。请确认手机时间准确，再输入当前显示的动态码。", \
	  "The code does not fit the new secret. Check your phone's clock, and enter the code that " \
	  "it shows now.") \
	X(HQ_ERROR_NO_SESSION, 409, "no_session", \
	  "该令牌不是登录得到的，请用 tribctl user token 换发。", \
	  "This token does not come from signing in. Replace it with tribctl user token.") \
	X(HQ_ERROR_USER_EXISTS, 409, "user_exists", \
	  "已有同名用户。", \
	  "There is a user of this name already.") \
	X(HQ_ERROR_USER_DISABLED, 409, "user_disabled", \
	  "该用户已停用。请先用 tribctl user role 重新指定角色。", \
	  "This user is disabled. First give them a role again, with tribctl user role.") \
	/* Proposals */ \
	X(HQ_ERROR_ALREADY_PROPOSED, 409, "already_proposed", \
	  "此事已有申请 {}。请等审批人批准或驳回该申请后再试。", \
	  "Proposal {} is about this already. Wait until an approver has approved or rejected it.") \
	X(HQ_ERROR_RULE_CHANGED, 409, "changed_meanwhile", \
	  "这些修改均未生效，因为其中一项已被改动：{}。请核对后重新修改。", \
	  "None of the changes was made, because one thing has changed meanwhile: {}. Check it, and make " \
	  "your changes again.") \
	X(HQ_ERROR_NOT_OWN_PROPOSAL, 403, "forbidden", \
	  "您只能撤回自己的申请。", \
	  "You may only take back proposals of your own.") \
	X(HQ_ERROR_OWN_PROPOSAL, 403, "own_proposal", \
	  "不能批准自己的申请，须由另一人批准。", \
	  "You made this proposal: another user must approve it.") \
	X(HQ_ERROR_PROPOSAL_ABOUT_CALLER, 403, "own_proposal", \
	  "该申请涉及您本人，须由另一位审批人批准。", \
	  "This proposal is about you: another approver must approve it.") \
	X(HQ_ERROR_PROPOSAL_FORGED, 409, "proposal_forged", \
	  "有申请是在数据库中直接写入或改动的。总部已将其作废，并登记了异常 proposal_forged。" \
	  "请通知审计人员，然后重试。", \
	  "A proposal was written or changed directly in the database. HQ has cancelled it, and " \
	  "opened the exception proposal_forged. Inform your auditor, then try again.") \
	X(HQ_ERROR_APPROVALS_NOT_SAVED, 503, "not_saved", \
	  "总部无法写入其数据目录，未做任何更改。请检查总部主机的磁盘，然后重试。", \
	  "HQ cannot write to its data directory, so nothing was changed. Check the disk of HQ's " \
	  "host, and try again.") \
	X(HQ_ERROR_PROPOSAL_DECIDED, 409, "already_decided", \
	  "该申请已有结论。", \
	  "This proposal has been decided already.") \
	/* Quotas */ \
	X(HQ_ERROR_NO_SUCH_QUOTA, 409, "no_such_quota", \
	  "没有这项限额，或它不适用于所指定的门店或用户。请用 tribctl quota list 查看各项限额。", \
	  "There is no such quota, or not for this store or user. tribctl quota list shows all quotas.") \
	X(HQ_ERROR_QUOTA_NEEDS_SCOPE, 409, "quota_needs_scope", \
	  "门店和用户各有这项限额。请用 --each store 或 --each user（API 字段 scope）说明修改哪一个。", \
	  "Both stores and users have this quota. Say which you mean, with --each store or --each user " \
	  "(in the API, scope).") \
	X(HQ_ERROR_QUOTA_DAY_PASSED, 409, "day_passed", \
	  "所填的最后一天已经过去，请填写今天或以后的日期。", \
	  "That last day has passed. Give today or a later day.") \
	/* Reports */ \
	X(HQ_ERROR_NEEDS_ORDER_OR_ACCOUNT, 403, "forbidden", \
	  "您的角色只能按订单号、支付流水号或账户查询交易，请填写其中一项。", \
	  "Your role may find transactions only by an order number, a payment reference or an " \
	  "account. Give one of these.") \
	X(HQ_ERROR_REPORT_RANGE, 409, "bad_range", \
	  "日期范围有误：起始日期不能晚于结束日期（默认为今天），且最长十年。", \
	  "The first day must not be after the last, which is today by default. Choose at most ten years.") \
	/* Exceptions */ \
	X(HQ_ERROR_ALREADY_DECIDED, 409, "already_decided", \
	  "该异常已处理完毕。", \
	  "This exception is closed already.") \
	X(HQ_ERROR_HOLDS_NO_ENTRY, 409, "holds_no_entry", \
	  "该异常没有待入账的流水，只能关闭（close）。", \
	  "This exception holds no entry that could be booked: propose to close it.") \
	X(HQ_ERROR_HOLDS_AN_ENTRY, 409, "holds_an_entry", \
	  "该异常有一条流水尚未入账，不能直接关闭；请重新审核或核销。", \
	  "This exception holds an entry that is not booked: judge it anew, or write it off.") \
	X(HQ_ERROR_NO_CLAIM, 409, "no_claim", \
	  "只有 store refund 登记的退款申请才能这样处理。", \
	  "Only what tribctl store refund has noted can be refunded.") \
	X(HQ_ERROR_NOT_REVOKED, 409, "not_revoked", \
	  "只有已吊销主机的流水才能作废；请重新审核或核销。", \
	  "Only an entry of a revoked host can be discarded: judge this one anew, or write it off.") \
	X(HQ_ERROR_NOT_FIRST, 409, "not_first", \
	  "同一账户有更早的流水在隔离中，请先处理那一条（见 exception show）。", \
	  "An earlier entry of this account is in quarantine. Begin with that one: exception show names it.") \
	X(HQ_ERROR_NO_CLOSED_TOP_UP, 409, "no_closed_top_up", \
	  "这不是已停业门店或线上商城已入账的充值或退到卡上的钱。营业中的门店请自行退款。", \
	  "This is no booked top-up or store credit of a closed store or of ONLINE. Any other store refunds its own.") \
	X(HQ_ERROR_TXN_AMBIGUOUS, 409, "txn_ambiguous", \
	  "可能有两张小票是这个交易号。请在“交易明细”中与顾客的小票核对，一致时加上 --yes 重新提交。", \
	  "Two receipts may have this txn. Under Transactions, compare it with the customer's receipt, and " \
	  "if they agree, add --yes.") \
	/* Support's refund of a sale */ \
	X(HQ_ERROR_NO_SALE, 409, "no_sale", \
	  "这里只能退消费。充值请在收款门店退，次卡请在会员页面退。", \
	  "Only a sale is refunded here. Refund a top-up in its store, and a package on the member's page.") \
	X(HQ_ERROR_WALK_IN_SALE, 409, "walk_in_sale", \
	  "这是散客消费，没有可退入的会员卡。请顾客凭小票到售出门店退款。", \
	  "This is a walk-in sale, so no card can get the money. The store that sold refunds it.") \
	X(HQ_ERROR_RECEIPT_OFFLINE, 409, "holder_offline", \
	  "这张小票目前只能由门店 {} 退款，但该店离线，或该卡在该店有流水被隔离。请待其恢复后重试。", \
	  "Only store {} can refund this receipt now, but it is offline, or has an entry of the account in " \
	  "quarantine. Try again when that is over.") \
	X(HQ_ERROR_RECEIPT_EXCEEDED, 409, "refund_exceeds_sale", \
	  "这张小票已退完，或可退金额少于所填金额。", \
	  "This receipt is refunded already, or less than that is left of it.") \
	X(HQ_ERROR_RECEIPT_ACCOUNT_CLOSED, 409, "account_closed", \
	  "该账户已销户，不能退到卡内。请顾客到门店退款。", \
	  "This account is closed, so nothing can go onto its card. A store can refund the sale.") \
	X(HQ_ERROR_SELLER_TAKES_NO_TOP_UPS, 409, "seller_takes_no_top_ups", \
	  "售出门店不办理充值，非储值支付的部分不能退到卡内。请顾客到门店按原支付方式退款。", \
	  "The store that sold takes no top-ups, so other tenders' money cannot go onto the card. " \
	  "A store can refund it to these tenders.") \
	/* Closing an account */ \
	X(HQ_ERROR_ACCOUNT_CLOSED, 409, "account_closed", \
	  "该账户已销户，没有待退的款项。", \
	  "This account is closed, and nothing is left to pay.") \
	X(HQ_ERROR_HOLDER_OFFLINE, 409, "holder_offline", \
	  "门店 {} 持有该账户的部分余额或权益，但目前离线，或该卡在该店有流水被隔离。请待其恢复后重试。", \
	  "Store {} holds a part of this account, but is offline, or has an entry of it in quarantine. " \
	  "Try again when that is over.") \
	X(HQ_ERROR_VALUE_STRANDED, 409, "value_stranded", \
	  "该账户有部分余额冻结在门店 {} 已停用的主机中。请运营人员先执行 tribctl store release {}，再重试。", \
	  "A part of this account is stranded in a former host of store {}. Ask operations to run " \
	  "tribctl store release {}, and then try again.") \
	X(HQ_ERROR_TOO_MANY_LOTS, 409, "too_many_lots", \
	  "该账户未用完的充值或优惠券超过 500 笔。请先在门店退掉一部分充值。", \
	  "This account has more than 500 unspent top-ups or coupons. Have the stores refund some top-ups first.") \
	X(HQ_ERROR_LOTS_DIFFER, 409, "books_differ", \
	  "该账户的余额与流水不符。请系统管理员运行 tribctl books check --full。", \
	  "This account's value does not fit its entries. Ask the sysadmin to run tribctl books check --full.") \
	X(HQ_ERROR_VALUE_WITHOUT_CARD, 409, "value_without_card", \
	  "该会员没有可用的卡，删除资料后将无法再找到其余额。请先办理退卡销户并等财务付款，或为其补发一张卡。", \
	  "This member has no card that works, so nobody could find their value after the erasure. " \
	  "Close the account and wait until finance has paid, or give them a card.") \
	/* Regions */ \
	X(HQ_ERROR_RELAY_ENROLLED, 409, "already_enrolled", \
	  "该区域已有中继入网，不能再加入第二个。如需更换，请执行 tribctl region replace。", \
	  "This region has its relay already; a second one cannot join. " \
	  "To put another in its place, run tribctl region replace.") \
	X(HQ_ERROR_NO_RELAY_TO_REPLACE, 409, "relay_not_enrolled", \
	  "该区域还没有中继，请执行 tribctl region enroll。", \
	  "This region has no relay yet: run tribctl region enroll.") \
	X(HQ_ERROR_REGION_HAS_NO_RELAY, 409, "relay_not_enrolled", \
	  "区域 {} 还没有中继：请执行 tribctl region enroll {}，再用入网令牌让中继入网。", \
	  "Region {} has no relay yet: run tribctl region enroll {}, then enrol its relay with the token.") \
	X(HQ_ERROR_RELAY_NEVER_CONNECTED, 409, "relay_not_enrolled", \
	  "区域 {} 的中继尚未连接过总部：请启动中继后重试。", \
	  "The relay of region {} has not been connected yet: start it, and try again.") \
	X(HQ_ERROR_REGION_FULL, 409, "region_full", \
	  "该区域的门店数已达上限，请将该门店放入其他区域。", \
	  "This region has no room for another store; put it into another region.") \
	X(HQ_ERROR_TOO_MANY_REGIONS, 409, "chain_full", \
	  "连锁的区域数已达上限（256 个），请把门店放入现有区域。", \
	  "The chain has reached its limit of 256 regions; put the stores into the existing ones.") \
	X(HQ_ERROR_CHAIN_FULL, 409, "chain_full", \
	  "连锁最多有 131072 个代次（含已停用的主机），无法再让这些主机入网。现有主机不受影响。", \
	  "No room for these hosts: a chain can have 131,072 incarnations, ended ones included.") \
	X(HQ_ERROR_STORE_FULL, 409, "store_full", \
	  "该门店已用过 1023 台主机，达到上限。请关闭该门店，再用新的门店编号入网。", \
	  "This store has had 1,023 hosts, which is the limit. Close it, and enrol it under a new code.") \
	/* Stores */ \
	X(HQ_ERROR_STAFF_EXISTS, 409, "staff_exists", \
	  "本店已有这个工号。请换一个工号，或修改该员工。", \
	  "This store has an employee with that number. Take another number, or change that employee.") \
	X(HQ_ERROR_STAFF_FULL, 409, "staff_full", \
	  "每家门店最多 150 名在职员工。请先停用已离职的员工。", \
	  "A store has at most 150 employees. First disable those who have left.") \
	X(HQ_ERROR_STAFF_PROPOSALS_FULL, 409, "staff_proposals_full", \
	  "本店已有 10 名新员工在等待审批。请先请总部审批。", \
	  "Ten new employees of this store are waiting for approval. First ask HQ to decide about them.") \
	X(HQ_ERROR_NO_APPROVER, 409, "no_approver", \
	  "总部还没有可以审批的用户。请联系管理员添加员工。", \
	  "HQ has no user who could approve this. Ask the administrator to add the employee.") \
	X(HQ_ERROR_NO_SUCH_STAFF, 409, "no_such_staff", \
	  "本店没有这个工号。请用 tribctl staff list 查看。", \
	  "This store has no employee with that number. See tribctl staff list.") \
	X(HQ_ERROR_STAFF_IS_DISABLED, 409, "staff_disabled", \
	  "该员工已停用。如需恢复，请用同一工号重新添加。", \
	  "This employee is disabled. To enable them, add them again with the same number.") \
	X(HQ_ERROR_STAFF_IS_NO_MANAGER, 409, "not_a_manager", \
	  "只有具备店长权限（manage）的员工才能获得店长码。其他员工的密码请店长在收银端设置。", \
	  "Only an employee with the right manage gets a code. A manager lets the others choose their PINs " \
	  "at the counter.") \
	X(HQ_ERROR_STORE_ENROLLED, 409, "already_enrolled", \
	  "该门店已有设备入网。更换主机请用 tribctl store replace。", \
	  "This store has its host already. To put a new host in its place, use tribctl store replace.") \
	X(HQ_ERROR_HOSTING_OFF, 409, "hosting_off", \
	  "云端门店尚未启用，或总部服务器上的相关服务没有运行。请运维人员在该服务器上执行 trib-hq setup --hosted --domain 域名。", \
	  "Hosted stores are not set up, or their services on HQ's machine do not run. Have the sysadmin run there: " \
	  "trib-hq setup --hosted --domain NAME") \
	X(HQ_ERROR_HOSTING_UNRESOLVED, 409, "hosting_unresolved", \
	  "门店的域名无法解析。请在域名服务商处添加解析记录 *.{}，指向总部服务器的公网地址，几分钟后重试。", \
	  "The stores' names do not resolve. Add the DNS record *.{} with the public address of HQ's machine, " \
	  "and try again in a few minutes.") \
	X(HQ_ERROR_HOSTING_FULL, 409, "hosting_full", \
	  "云端门店最多 50 家。请为这家门店或另一家云端门店配置门店主机。", \
	  "A chain has at most 50 hosted stores. Give this store, or one of those, its own host.") \
	X(HQ_ERROR_HOSTED_CODE, 409, "hosted_code_invalid", \
	  "门店编号 {} 不能用于云端门店。编号会成为网址的一部分，只能含字母和数字，不能是 ONLINE，也不能与其他门店只有大小写之别。", \
	  "The code {} does not suit a hosted store. It becomes part of an address, so use only letters and digits, " \
	  "not ONLINE, and no code that differs from another store's only in case.") \
	X(HQ_ERROR_HOSTED_REGION, 409, "hosted_region", \
	  "云端门店须属于区域 {}，即总部服务器上的中继所在的区域。请选择该区域，或先把门店调到该区域。", \
	  "A hosted store must be in region {}, whose relay is on HQ's machine. Choose that region, or first move " \
	  "the store there.") \
	X(HQ_ERROR_HOSTED_NOT_SAVED, 503, "hosted_not_saved", \
	  "总部无法写入数据目录，云端门店没有启动。请运维人员检查磁盘，然后重试。", \
	  "HQ cannot write into its data folder, so the hosted store has not started. Have the sysadmin check the " \
	  "disk, and try again.") \
	X(HQ_ERROR_STORE_IS_HOSTED, 409, "store_is_hosted", \
	  "云端门店不能调整区域。请先为它配置门店主机。", \
	  "A hosted store cannot move to another region. First give it its own host.") \
	X(HQ_ERROR_RELAY_HAS_HOSTED, 409, "relay_has_hosted_stores", \
	  "该区域的云端门店只能连接总部服务器上的中继。请先为它们配置门店主机；如果新中继仍装在总部服务器上，请执行 tribctl region replace 并加上 --same-machine。", \
	  "This region's hosted stores can reach only a relay on HQ's machine. First give them their own hosts. " \
	  "If the new relay is on that machine too, use tribctl region replace with --same-machine.") \
	X(HQ_ERROR_NO_HOSTED_STORES, 409, "no_hosted_stores", \
	  "还没有云端门店。", "There is no hosted store.") \
	X(HQ_ERROR_STORE_TAKES_NO_TILL, 409, "store_takes_no_till", \
	  "该门店目前不能配对收银机：它还没有入网、主机已停用，或是线上商城。", \
	  "This store cannot pair a till now: it has no working host, or it is the online store.") \
	X(HQ_ERROR_LIST_STORE_TWICE, 409, "store_listed_twice", \
	  "门店 {} 在清单中出现了两次，请删去其中一行。", \
	  "Store {} is in the list twice. Remove one of its lines.") \
	X(HQ_ERROR_LIST_TIME_ZONE, 409, "unknown_time_zone", \
	  "门店 {} 的时区不存在，请写成 Asia/Shanghai 的形式。", \
	  "The time zone of store {} does not exist. Write it as Asia/Shanghai.") \
	X(HQ_ERROR_LIST_ENTITY, 409, "entity_is_fixed", \
	  "门店 {} 已有导入的账目，法人主体不能更改。请在清单中填写它现在的法人主体。", \
	  "Store {} has imported books, so its legal entity cannot change. List it with its present one.") \
	X(HQ_ERROR_LIST_MANAGER, 409, "staff_is_no_manager", \
	  "门店 {} 的店长工号属于已停用或没有店长权限的员工，请换一个工号。", \
	  "In store {}, the manager's number belongs to an employee who is disabled or no manager. List another " \
	  "number.") \
	X(HQ_ERROR_LIST_RELAY_ADDRESS, 409, "relay_not_advertised", \
	  "区域 {} 的中继没有对外地址，门店无法凭令牌连接它。请在中继的 relay.conf 中设置 advertise，重启中继后重试。", \
	  "The relay of region {} names no address, so no store could reach it with a token. Set advertise in its " \
	  "relay.conf, restart it, and try again.") \
	X(HQ_ERROR_LIST_OUTDATED, 409, "list_outdated", \
	  "清单中有门店刚刚入网或被修改，本次未作任何改动。请再试一次。", \
	  "A store of the list has just enrolled or changed. Nothing was done; try again.") \
	X(HQ_ERROR_ENTITY_IS_FIXED, 409, "entity_is_fixed", \
	  "门店的法人主体不能变更，因为已售储值和已月结的结算单都记在该门店名下。" \
	  "门店转让时，请先闭店，再以新主体和新的门店编号入网。", \
	  "A store's legal entity never changes, because the value that it sold and closed " \
	  "statements name the store. If it is sold, close it, and enrol it with a new code for " \
	  "its new owner.") \
	X(HQ_ERROR_TARGET_HAS_NO_RELAY, 409, "relay_not_enrolled", \
	  "目标区域还没有连接过总部的中继：请先让中继入网并启动。", \
	  "That region has no relay that has been connected: enrol and start one first.") \
	X(HQ_ERROR_RELAY_UNREPORTED, 409, "books_unverified", \
	  "该门店的中继可能还存有数据库缺少的消息：请先让它联网，或更换该中继。", \
	  "This store's relay may have messages that the database lacks: bring it online or " \
	  "replace it first.") \
	X(HQ_ERROR_TARGET_HAS_BRANCH, 409, "books_unverified", \
	  "目标区域的中继可能还存有发给该门店的过时消息：请先让它联网；如果它已联网，请更换该中继。", \
	  "That region's relay may have outdated messages for this store: bring it online, or " \
	  "replace it if it is online already.") \
	X(HQ_ERROR_TARGET_REGION_FULL, 409, "region_full", \
	  "目标区域的门店数已达上限。", \
	  "That region has no room for another store.") \
	X(HQ_ERROR_STORE_CANNOT_FOLLOW, 409, "store_cannot_follow", \
	  "该门店的主机还无法自行找到新的中继：请先升级程序，并让它联网一次。", \
	  "This store's host could not find its new relay: upgrade it, and let it connect once.") \
	X(HQ_ERROR_STORE_HAD_HOST, 409, "store_had_host", \
	  "该门店已有主机入网，不能删除。如需停业，请执行 tribctl store close。", \
	  "This store has had a host, so it cannot be removed. To end it, run tribctl store close.") \
	/* Incarnations */ \
	X(HQ_ERROR_NO_HOST, 409, "no_host", \
	  "该门店还没有主机入网。生成入网码请用 tribctl store enroll，删除门店请用 tribctl store remove。", \
	  "This store never had a host. Use tribctl store enroll for a code, or tribctl store remove.") \
	X(HQ_ERROR_CHANGED_MEANWHILE, 409, "changed_meanwhile", \
	  "门店状态刚刚发生了变化，请用 tribctl store incarnations 查看后重试。", \
	  "The store has changed meanwhile. Look at tribctl store incarnations, and try again.") \
	X(HQ_ERROR_NOTHING_STRANDED, 409, "nothing_stranded", \
	  "没有这样一台已停用的主机，未做任何更改。请用 tribctl store incarnations 查看。", \
	  "There is no such old host, so nothing is stranded, and nothing was changed. See " \
	  "tribctl store incarnations.") \
	X(HQ_ERROR_RELEASE_NEEDS_APPROVAL, 409, "needs_approval", \
	  "释放余额须经两人，未做任何更改。请去掉 --release 再执行，然后用 tribctl store release 申请释放。", \
	  "A release needs dual approval, so nothing was changed. Do this without --release, " \
	  "then propose it with tribctl store release.") \
	X(HQ_ERROR_STORE_CLOSED, 409, "store_closed", \
	  "该门店已闭店。如重新开业，请用新的门店代码入网。", \
	  "This store is closed. If it opens again, enrol it with a new code.") \
	X(HQ_ERROR_ORDERING_WITHOUT_HOST, 409, "ordering_not_ready", \
	  "该门店的主机尚未入网，不能开通线上点单。", \
	  "This store has no host, so it cannot take online orders yet.") \
	X(HQ_ERROR_ORDERING_WITHOUT_HOURS, 409, "ordering_not_ready", \
	  "请先填写该门店的营业时间，再开通线上点单。", \
	  "Enter this store's opening hours before you switch online orders on.") \
	X(HQ_ERROR_ORDERING_WITHOUT_ARTICLES, 409, "ordering_not_ready", \
	  "该门店没有可线上点单的商品。请先在商品中勾选“线上点单”；刚修改的，请半分钟后再试。", \
	  "This store has no article that can be ordered online. Mark some, and try again in half a minute.") \
	X(HQ_ERROR_ORDERING_WITHOUT_STAFF, 409, "ordering_not_ready", \
	  "该门店没有可接单的员工。请先添加有收银权限的员工。", \
	  "Nobody could serve this store's online orders. First add an employee who may sell.") \
	X(HQ_ERROR_NO_HOME, 409, "no_home", \
	  "该店的会员卡需要新的归属门店：必须是另一家已有主机的门店。", \
	  "The store's cards need a new home, which must be another store with a host.") \
	X(HQ_ERROR_ONLINE_ORDERS_OPEN, 409, "online_orders_open", \
	  "还有未完成的线上订单。请先让门店在收银台交付或取消；主机损坏的，请先更换主机。", \
	  "An online order is still open. Its store must first hand it over or cancel it at the " \
	  "counter. If the store's host is broken, replace that first.") \
	X(HQ_ERROR_ORDERS_QUEUED, 409, "orders_queued", \
	  "这台主机还有未扣款的离线收单，停用后无法再扣款。请先让店长处理；确实要放弃，请在 tribctl 命令中加 --give-up-queued。", \
	  "This host has unpaid queued orders, which nobody can charge once it is stopped. Let the " \
	  "manager settle them first, or give them up with tribctl's option --give-up-queued.") \
	X(HQ_ERROR_STORE_IS_ALIVE, 409, "store_is_alive", \
	  "一分钟内还收到过这家门店主机的消息。请核对门店代码；确实要永久停用它，请加 --yes。", \
	  "This store's host was online within the last minute. Check the code; if you do want " \
	  "to stop that host for ever, add --yes.") \
	X(HQ_ERROR_HOST_AMBIGUOUS, 409, "host_ambiguous", \
	  "有两台主机使用这个名称，无法分辨。请用 tribctl store replace 更换主机。", \
	  "Two hosts have that name, so it is ambiguous. Use tribctl store replace.") \
	X(HQ_ERROR_NO_WAITING_HOST, 409, "no_waiting_host", \
	  "该门店没有这个名称的主机在等待认可。请在那台主机上执行 tribctl doctor 查看名称。", \
	  "No host of that name waits to go on as this store. Run tribctl doctor on the host to see its name.") \
	/* Cards and accounts */ \
	X(HQ_ERROR_QUOTA_USED_UP, 409, "quota_exceeded", \
	  "此操作会超出您 24 小时内的 {} 限额。请运营人员用 tribctl quota set 调高限额；若单笔未超限额，也可明天再办或交给同事。", \
	  "This would exceed your quota {} for 24 hours. Ask operations to raise it with tribctl quota set. " \
	  "If this request alone is within the limit, you can also continue tomorrow or ask a colleague.") \
	X(HQ_ERROR_ALREADY_DONE, 409, "already_done", \
	  "本周已做过完全相同的调整。如确需再调整一次，请写明不同的原因。", \
	  "You have made this very adjustment within a week. If you mean a second one, give another reason.") \
	X(HQ_ERROR_UNKNOWN_PACKAGE, 409, "unknown_package", \
	  "该账户没有这个批次的次卡。请查看账户的次卡列表；刚售出的次卡须等入账后才能办理。", \
	  "This account has no package with that lot. Look at its packages; one that was just sold must be " \
	  "booked first.") \
	X(HQ_ERROR_NO_USES_LEFT, 409, "no_uses_left", \
	  "这张次卡已用完或已退卡，没有可退的次数。请查看账户的交易明细。", \
	  "This package is used up or cancelled already. Look at the account's transactions.") \
	X(HQ_ERROR_STORE_PAYS_OUT, 409, "store_pays_out", \
	  "售出这张次卡的门店 {} 仍在营业，总部不能代为付款。请退到卡内余额，再由该店退还。", \
	  "Store {} sold this package and is open, so HQ does not pay. Cancel it onto the card, and let that " \
	  "store pay it out.") \
	X(HQ_ERROR_PACKAGE_STRANDED, 409, "package_stranded", \
	  "这张次卡有部分次数冻结在门店 {} 已停用的主机中。请运营人员先执行 tribctl store release {}，再重试。", \
	  "Some uses are stranded in a former host of store {}. Ask operations to run tribctl store release {}, " \
	  "and then try again.") \
	X(HQ_ERROR_PACKAGE_OFFLINE, 409, "package_offline", \
	  "门店 {} 持有这张次卡的部分次数，但目前离线、没有回应，或该卡在该店有流水被隔离。请待其恢复后重试。", \
	  "Store {} holds some uses, but is offline, does not answer, or has an entry of this card in quarantine. " \
	  "Try again when that is over.") \
	X(HQ_ERROR_AMOUNT_DIFFERS, 409, "amount_differs", \
	  "可退金额与所确认的金额不符，账户可能刚有变动。请重新查看账户，并与顾客确认新的金额。", \
	  "The refund is not the expected amount; the account may just have been used. Look at it " \
	  "again, and confirm the new amount with the customer.") \
	X(HQ_ERROR_NOTHING_EXPIRED, 409, "nothing_expired", \
	  "该账户没有已作废而可恢复的本金。", \
	  "No principal of this account has expired that could be brought back.") \
	X(HQ_ERROR_IMPORT_NEEDS_APPROVAL, 409, "needs_approval", \
	  "导入须经另一人批准，且总额、卡数和单卡余额都不能超过批准的数额。请重新执行 tribctl import run 申请许可。", \
	  "A second user must permit an import. It must stay within the permitted sums, number of " \
	  "cards and largest balance. Run tribctl import run again to ask for a permit.") \
	X(HQ_ERROR_UNKNOWN_COUPON_RULE, 409, "unknown_rule", \
	  "当前生效的规则中没有这种计数发放的优惠券（issue），可用 tribctl coupon list 查看。", \
	  "The rules in force have no such coupon with `issue`; tribctl coupon list names them.") \
	X(HQ_ERROR_COUPON_NEEDS_THRESHOLD, 409, "coupon_needs_threshold", \
	  "开卡礼和老带新的优惠券须有使用门槛，且门槛高于面额，如满 30 减 5。", \
	  "The coupon of a welcome or a referral needs a minimum spend above its value, such as ¥5 off ¥30.") \
	X(HQ_ERROR_COUPON_TOO_LIMITED, 409, "coupon_too_limited", \
	  "张数由活动控制，请先去掉这种优惠券自己的发券上限和每人限领。", \
	  "The campaign limits these coupons. Remove the limits of the coupon's own rule first.") \
	X(HQ_ERROR_CAMPAIGN_NOT_RUNNING, 409, "campaign_not_running", \
	  "该营销活动已暂停、已结束或刚被修改，可用 tribctl crm campaigns 查看状态。", \
	  "The campaign is paused, has ended, or was just changed; tribctl crm campaigns shows its state.") \
	X(HQ_ERROR_CAMPAIGN_WITHOUT_REWARD, 409, "campaign_without_reward", \
	  "该营销活动获批的内容中没有奖励。", \
	  "The campaign was approved without a reward.") \
	X(HQ_ERROR_CLOCK_NOT_AGREED, 409, "clock_not_agreed", \
	  "多数中继尚未确认总部的时钟，暂不发放奖励。请运行 tribctl doctor 查看原因。", \
	  "HQ gives no rewards until most relays agree with its clock. Run tribctl doctor.") \
	X(HQ_ERROR_UNKNOWN_TIER, 409, "unknown_tier", \
	  "当前生效的规则中没有这个等级，可用 tribctl tier list 查看全部等级。", \
	  "The rules in force have no such tier; tribctl tier list names them.") \
	X(HQ_ERROR_DAY_IS_OVER, 409, "day_is_over", \
	  "等级的截止日期不能早于今天。", \
	  "The tier's last day must be today or later.") \
	/* Days, bills and custody */ \
	X(HQ_ERROR_NO_SUCH_ENTITY, 409, "no_such_entity", \
	  "没有门店属于该法人。", \
	  "No store belongs to that legal entity.") \
	X(HQ_ERROR_OTHER_MERCHANT, 409, "other_merchant", \
	  "该商户号未在此渠道登记。如确属本连锁，请先在“设置 › 收款与短信 › 商户号”页或用 tribctl channel set 登记。", \
	  "This merchant's number is not one of ours at that channel. " \
	  "If it should be, add it on the page Merchants, or with tribctl channel set.") \
	X(HQ_ERROR_FILE_TOO_LARGE, 409, "file_too_large", \
	  "文件过大或已损坏，总部无法处理。未做任何更改。请缩短日期范围，或改用 tribctl。", \
	  "The file is too large for HQ, or is damaged. Nothing was changed. Take fewer days, or use tribctl.") \
	X(HQ_ERROR_FILE_UNSAFE, 409, "file_unsafe", \
	  "该文件可能含有恶意内容，总部已中止读取并记为异常。未做任何更改。请勿用其他程序打开，并告知运维人员。", \
	  "The file may be malicious, so HQ has stopped reading it, and has opened an exception. Nothing was " \
	  "changed. Do not open the file with another program, and notify your sysadmin.") \
	X(HQ_ERROR_NO_SANDBOX, 409, "no_sandbox", \
	  "总部主机无法启动读取文件所需的沙箱。未做任何更改。请运维人员查看日志中的 sandbox_failed。", \
	  "HQ's host cannot start the sandbox in which it reads files. Nothing was changed. Ask your sysadmin " \
	  "to look for sandbox_failed in the log.") \
	X(HQ_ERROR_BILL_AHEAD, 409, "bill_ahead", \
	  "账单日期尚未到来。", \
	  "The bill's day has not begun.") \
	X(HQ_ERROR_OTHER_BILL, 409, "other_bill", \
	  "该商户当天已导入另一份内容不同的账单。如果那一份有误，请先在账单列表中或用 tribctl channel withdraw 撤回。", \
	  "HQ has another bill of this merchant for that day. If that one is wrong, take it back " \
	  "in the list of bills, or with tribctl channel withdraw.") \
	X(HQ_ERROR_BILL_CLOSED, 409, "bill_closed", \
	  "该账单所在月份已月结，不能撤回。", \
	  "The month of this bill is closed, so the bill stays.") \
	X(HQ_ERROR_LINES_LACK, 409, "lines_lack", \
	  "收到的明细与声明的笔数或金额不符，请重新导入。", \
	  "The lines that came do not have the count and amount that were announced. Send the bill again.") \
	X(HQ_ERROR_LINE_TWICE, 409, "line_twice", \
	  "文件中同一笔交易出现了两次，又没有合计可供核对。请下载带合计行的文件，并在映射文件中填写 sums。", \
	  "The file has the same transaction twice, and no total that confirms both. Download it " \
	  "with its row of sums, and name that row under sums in the mapping.") \
	X(HQ_ERROR_NOTHING_TO_EXPLAIN, 409, "nothing_to_explain", \
	  "没有这一项，或此项没有需要说明的差异。", \
	  "There is no such item, or nothing open in it that could be explained.") \
	X(HQ_ERROR_OWN_REFUND_ITEM, 403, "own_refund_item", \
	  "这笔退款是您登记线下退款或驳回的，请由另一位用户说明这项差异。", \
	  "You have marked this refund as paid by hand, or declined it. Another user must explain its item.") \
	X(HQ_ERROR_NO_SUCH_REFUND, 409, "no_such_refund", \
	  "没有这笔退款。", \
	  "There is no such refund.") \
	X(HQ_ERROR_REFUND_NOT_WAITING, 409, "refund_not_waiting", \
	  "这笔退款已处理、正在提交，或不能这样处理。请刷新列表，暂勿另行付款。", \
	  "This refund has ended, is under way, or does not allow that. Read the list again, and do not pay it now.") \
	X(HQ_ERROR_REFUND_DIFFERS, 409, "refund_differs", \
	  "这笔退款的金额与总部签名的流水不符。请勿付款，并通知运维人员。", \
	  "This refund's amount differs from HQ's signed entries. Do not pay it, and tell the sysadmin.") \
	X(HQ_ERROR_QUARTER_AHEAD, 409, "quarter_ahead", \
	  "该季度尚未开始。", \
	  "That quarter has not begun.") \
	/* Months */ \
	X(HQ_ERROR_PERIOD_RUNNING, 409, "period_blocked", \
	  "该月尚未结束：须等所有门店和总部的月末营业日都结束后才能月结。", \
	  "This month still runs. It can be closed when its last business day is over in every " \
	  "store, and at HQ, whose days end at midnight in the chain's time zone.") \
	X(HQ_ERROR_PERIOD_BEFORE_OPEN, 409, "period_blocked", \
	  "更早的月份尚未月结，请按月份顺序月结（可用 tribctl period list 查看）。", \
	  "An earlier month is still open. Months are closed in their order: see tribctl period list.") \
	X(HQ_ERROR_PERIOD_CLOSED, 409, "period_closed", \
	  "该月已月结，账目不再变动。如需更正，请在未月结的月份中处理。", \
	  "This month is closed, and never changes. Make a correction in the open month.") \
	X(HQ_ERROR_VAT_MONTH_CLOSED, 409, "period_closed", \
	  "该月已月结，税率不能再改。请从未月结的月份起设置税率。", \
	  "This month is closed, so its VAT rate cannot change. Set the rate from an open month on.") \
	X(HQ_ERROR_NEVER_REOPENED, 409, "never_reopened", \
	  "已月结的月份不能反月结，因为其结算单可能已经付款。如需更正，请在未月结的月份中做退款或余额调整。", \
	  "A closed month is never reopened, because its statements may have been paid. " \
	  "Make the correction in the open month, by a refund or an adjustment.") \
	X(HQ_ERROR_NEEDS_DUAL_APPROVAL, 409, "needs_dual_approval", \
	  "该月仍有待处理事项（见 tribctl period show），月结须经双人审批，但目前没有可以审批的人。", \
	  "This month is incomplete: see tribctl period show. Closing it anyway needs dual " \
	  "approval, and there is nobody who may approve for you.") \
	/* trib-crm */ \
	X(HQ_ERROR_CRM_NOT_ENROLLED, 409, "crm_not_enrolled", \
	  "客户关系服务 trib-crm 尚未启用。请先执行 tribctl crm enroll。", \
	  "trib-crm is not set up. Begin with tribctl crm enroll.") \
	X(HQ_ERROR_CRM_UNAVAILABLE, 503, "crm_unavailable", \
	  "客户关系服务 trib-crm 暂时不可用，请稍后重试。tribctl doctor 会说明原因。", \
	  "trib-crm is not available; try again in a moment. tribctl doctor says why.") \
	X(HQ_ERROR_CRM_LOADING, 409, "crm_loading", \
	  "客户关系服务仍在读取账目，导出的名单会不完整。请稍后重试。", \
	  "trib-crm is still reading the books, so the file would be incomplete. Try again later.") \
	X(HQ_ERROR_CRM_CODE_INVALID, 401, "invalid_code", \
	  "入网码有误、已用过或已过期，或者不是在总部主机上使用。请用 tribctl crm enroll 重新生成。", \
	  "The code is wrong, used or expired, or was not sent from HQ's machine. tribctl crm enroll " \
	  "makes a new one.") \
	/* Upgrades */ \
	X(HQ_ERROR_VERSION_MALFORMED, 409, "version_malformed", \
	  "版本号须由三个数字组成，如 1.2.0，不带 +deb12 之类的后缀。", \
	  "A version is three numbers, such as 1.2.0, without a suffix such as +deb12.") \
	X(HQ_ERROR_VERSION_ABOVE_HQ, 409, "version_above_hq", \
	  "总部的版本是 {}，门店和中继的版本不能高于总部。请先升级总部。", \
	  "HQ runs version {}, and no store or relay may run a later one. Upgrade HQ first.") \
	X(HQ_ERROR_RING_EMPTY, 409, "ring_empty", \
	  "批次 {} 中没有主机。请先用 tribctl fleet move 把门店或中继移入该批次。", \
	  "Ring {} has no hosts. Move stores or relays into it with tribctl fleet move.") \
	X(HQ_ERROR_NO_SUCH_FLEET_HOST, 409, "no_such_host", \
	  "没有 {} 这家门店或这个中继，未移动任何主机。", \
	  "There is no store or relay {}. No host was moved.") \
	/* Recovery */ \
	X(HQ_ERROR_WAITS_FOR_OTHER_REASON, 409, "books_unverified", \
	  "总部现在因其他原因等待，确认重启不能解除。请在“诊断”页重新检查。", \
	  "HQ now waits for another reason, so confirming a restart does not help. Check " \
	  "Diagnostics again.") \
	X(HQ_ERROR_NOTHING_AWAITED, 409, "nothing_awaited", \
	  "总部运行正常，没有在等待。", \
	  "HQ works as usual, and waits for nobody.")
/* clang-format on */

#define X(name, status, code, zh, en) name,
enum hq_error {
	HQ_ERROR_NONE,
	HQ_ERRORS(X)
};
#undef X

/* Answer the request with this error, which must not be HQ_ERROR_NONE. */
void api_refuse(struct http_request *req, enum hq_error error);

/* The same, but `argument` replaces each `{}` in the texts. */
void api_refuse_with(struct http_request *req, enum hq_error error, const char *argument);

/* The same for a conflict, whose error also gets the fields of `facts`. Takes facts. */
void api_refuse_with_facts(struct http_request *req, enum hq_error error, const char *argument,
			   json_t *facts);

/* Answer with the error that SQL has named. An unknown name is logged, and answered as an internal error. */
void api_refuse_by_name(struct http_request *req, const char *name);

#endif
