"""Writes daily bills as payment channels do. Amounts are in fen; a refund's are below 0. A line may have a day
or a merchant of its own: in WeChat Pay's bill, that is a sub-merchant. A reversal has the `refund_no` REVERSED."""

import collections
import io
import zipfile

Line = collections.namedtuple("Line", "time store channel_no merchant_no amount discount fee refund_no day merchant",
                              defaults=(0, 0, "", None, None))

REVERSED = "0"
WECHAT = ("交易时间,公众账号ID,商户号,特约商户号,设备号,微信订单号,商户订单号,用户标识,交易类型,交易状态,付款银行,货币种类,应结订单金额,"
          "代金券金额,微信退款单号,商户退款单号,退款金额,充值券退款金额,退款类型,退款状态,商品名称,商户数据包,手续费,费率,订单金额,"
          "申请退款金额,费率备注\r\n")
WECHAT_SUMS = "总交易单数,应结订单总金额,退款总金额,充值券退款总金额,手续费总金额,订单总金额,申请退款总金额\r\n"
ALIPAY = ("支付宝交易号,商户订单号,业务类型,商品名称,创建时间,完成时间,门店编号,门店名称,操作员,终端号,对方账户,订单金额（元）,商家实收（元）,"
          "支付宝红包（元）,集分宝（元）,支付宝优惠（元）,商家优惠（元）,券核销金额（元）,券名称,商家红包消费金额（元）,卡消费金额（元）,"
          "退款批次号/请求号,服务费（元）,分润（元）,备注\r\n")


def yuan(fen):
    return f"{fen / 100:.2f}"


def wechat(merchant, day, lines):
    """The text of a bill of the type ALL. The name of its goods has a comma and a quotation mark."""
    rows = [WECHAT]
    for time, store, channel_no, merchant_no, amount, discount, fee, refund_no, own_day, sub in lines:
        head = (f"`{own_day or day} {time},`wx2421b1c4370ec43b,`{merchant},`{sub or 0},`{store},`{channel_no},"
                f"`{merchant_no},`oUpF8uMuAJO,`MICROPAY")
        if amount >= 0:
            rows.append(f'{head},`SUCCESS,`OTHERS,`CNY,`{yuan(amount - discount)},'
                        f'`{yuan(discount)},`0,`0,`0.00,`0.00,`,`,'
                        f'`蛋糕,"8寸,`,`{yuan(fee)}000,`0.60%,`{yuan(amount)},`0.00,`\r\n')
        else:
            state = "REVOKED" if refund_no == REVERSED else "REFUND"
            rows.append(f"{head},`{state},`OTHERS,`CNY,`0.00,`0.00,`50{channel_no},`{refund_no},"
                        f"`{yuan(discount - amount)},"
                        f"`0.00,`ORIGINAL,`PROCESSING,`蛋糕,`,`{yuan(fee)}000,`0.60%,`0.00,`{yuan(-amount)},`\r\n")
    paid, back = [x for x in lines if x.amount >= 0], [x for x in lines if x.amount < 0]
    sums = (sum(x.amount - x.discount for x in paid), sum(x.discount - x.amount for x in back), 0,
            sum(x.fee for x in lines), sum(x.amount for x in paid), -sum(x.amount for x in back))
    return "".join((*rows, WECHAT_SUMS, f"`{len(lines)},`", ",`".join(map(yuan, sums)), "\r\n"))


def alipay(merchant, day, lines, end=None):
    """The text of the 业务明细. `end` is the day after its last one."""
    def midnight(date):
        return f"[{date[:4]}年{date[5:7]}月{date[8:]}日 00:00:00]"

    period = f"起始日期：{midnight(day)}" + (f"   终止日期：{midnight(end)}" if end else "")
    rows = [f"#支付宝业务明细查询\r\n#账号：[{merchant}0156]\r\n#{period}\r\n"
            "#-------------业务明细列表-------------\r\n", ALIPAY]
    for time, store, channel_no, merchant_no, amount, discount, fee, refund_no, own_day, _ in lines:
        at = f"{own_day or day} {time}"
        rows.append(f"{channel_no}\t,{merchant_no}\t,{'交易' if amount >= 0 else '退款'}\t,蛋糕,{at},{at},"
                    f"{store}\t,\t,\t,\t,*明(138****5678)\t,{yuan(amount)},{yuan(amount - discount)},0.00,0.00,0.00,"
                    f"{yuan(discount)},0.00,\t,0.00,0.00,{refund_no}\t,{yuan(-fee)},0.00,\r\n")
    paid, back = ([x.amount - x.discount for x in lines if (x.amount >= 0) == is_paid] for is_paid in (True, False))
    return "".join((*rows, "#-------------业务明细列表结束-------------\r\n",
                    f"#交易合计：{len(paid)}笔，商家实收共{yuan(sum(paid))}元，商家优惠共0.00元\r\n",
                    f"#退款合计：{len(back)}笔，商家实收退款共{yuan(sum(back))}元，商家优惠退款共0.00元\r\n"))


def alipay_zip(text):
    """The bytes that merchants download."""
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as z:
        z.writestr("2088_业务明细(汇总).csv", "#支付宝业务汇总查询\r\n".encode("gbk"))
        z.writestr("2088_业务明细.csv", text.encode("gbk"))
    return packed.getvalue()


def acquirer(merchant, day, lines):
    """The text that deploy/examples/bills/acquirer.json describes."""
    rows = ["商户交易明细\n商户编号,门店号,交易日期,交易时间,交易类型,参考号,商户订单号,退款单号,交易金额,优惠金额,手续费\n"]
    rows += [f"{x.merchant or merchant},{x.store},{(x.day or day).replace('-', '')},{x.time.replace(':', '')},"
             f"{'消费' if x.amount >= 0 else '退货'},"
             f"{x.channel_no},{x.merchant_no},{x.refund_no},"
             f"{yuan(abs(x.amount))},{yuan(abs(x.discount))},{yuan(-x.fee)}\n"
             for x in lines]
    return "".join((*rows, f"合计,,,,,,,,{yuan(sum(x.amount for x in lines))},,\n"))
