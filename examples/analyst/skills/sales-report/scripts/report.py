"""Prints the sales by region as Markdown. Its argument is a CSV file of orders."""
import csv
import sys
from collections import Counter
from decimal import Decimal

totals: Counter[str] = Counter()
with open(sys.argv[1], newline="", encoding="utf-8") as file:
    for order in csv.DictReader(file):
        if order["status"] != "cancelled":
            totals[order["region"]] += Decimal(order["euros"])
if not totals:
    sys.exit("The file has no orders that count.")

print("# Sales by region\n\n| region | euros |\n| --- | ---: |")
for region, euros in totals.most_common():
    print(f"| {region} | {euros:.2f} |")
best, most = totals.most_common(1)[0]
print(f"\n{best} sold most: {most:.2f} of {totals.total():.2f} euros.")
