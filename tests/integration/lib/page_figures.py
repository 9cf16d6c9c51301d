"""Compares the figures that several pages of the console show under one name, through HQ's API."""


def stored(row):
    return row["principal"]["closing"] + row["bonus"]["closing"]


def read_figures(get):
    """Returns {figure: {page: value}}, or None while the reports lack entries. get(path) returns HQ's answer."""
    today = get("today")
    day, figures = today["business_day"], {}

    def note(page, where, **values):
        for name, value in values.items():
            figures.setdefault(f"{name} of {where}", {})[page] = value

    def report(name, by, first=day, more=""):
        return get(f"reports/{name}?from={first}&to={day}&by={by}{more}")

    sales, top_ups, value = (report(name, "store") for name in ("sales", "top-ups", "stored-value"))
    liability, result, days = get("liability"), get("reports/result"), get("days?state=all")
    if value["unsummed_count"] or result["unsummed_count"]:
        return None

    note("Today", "the chain", sales=today["sales"]["amount"], orders=today["sales"]["count"],
         walk_ins=today["walk_in_sales"]["count"], top_ups=today["top_ups"]["amount"],
         top_up_orders=today["top_ups"]["count"], refunds=today["refunds"]["amount"],
         liability=today["liability"]["amount"])
    note("reports", "the chain", sales=sales["total"]["sales"], orders=sales["total"]["orders"],
         walk_ins=sales["total"].get("walk_in_orders", 0), top_ups=top_ups["total"]["amount"],
         top_up_orders=top_ups["total"]["orders"], refunds=sales["total"]["refunds"] + top_ups["total"]["refunds"],
         liability=stored(value["total"]), points=value["total"]["points"]["closing"])
    note("Liability", "the chain", liability=liability["principal"] + liability["bonus"], points=liability["points"])

    listed = get("stores?with=today")["items"]
    for page, rows in ("Today", today["stores"]), ("Stores", listed):
        for row in rows:
            note(page, row["store"], orders=row["today"]["sales_count"],
                 **{name: row["today"][name] for name in ("sales", "top_ups", "refunds")})
    for row in listed:
        code = row["store"]
        sold, paid_in, owed = (next((one for one in answer["groups"] if one["store"] == code), None)
                               for answer in (sales, top_ups, value))
        note("Stores", code, liability=row["liability"])
        if sold and paid_in and owed:
            note("reports", code, sales=sold["sales"], orders=sold["orders"], top_ups=paid_in["amount"],
                 refunds=sold["refunds"] + paid_in["refunds"], liability=stored(owed))

    by_hour = {int(row["hour"]): row["sales"] for row in report("sales", "hour")["groups"]}
    for row in today["by_hour"]:
        note("Today", f"hour {row['hour']}", sales=row["sales"] or 0)
        note("reports", f"hour {row['hour']}", sales=by_hour.get(row["hour"], 0))

    for item in days["items"]:
        code = item["store"]
        for row in item["days"]:
            note("Day close", f"{code} on {row['day']}", sales=row["sales"], top_ups=row["top_ups"])
        for name, figure, field in ("sales", "sales", "sales"), ("top-ups", "top_ups", "amount"):
            for row in report(name, "day", days["from"], f"&store={code}")["groups"]:
                note("reports", f"{code} on {row['from']}", **{figure: row[field]})

    year = get(f"reports/sales?from={result['from']}-01&to={day}")["total"]
    note("Profit and loss", "the year", cost_of_goods=result["total"]["cost_of_goods"])
    note("reports", "the year", cost_of_goods=year.get("costed_net", 0) - year.get("margin", 0))
    return figures


def differences(figures):
    """The figures on which the pages disagree."""
    return {name: pages for name, pages in figures.items() if len(set(pages.values())) > 1}
