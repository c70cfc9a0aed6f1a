#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-only
"""events_check.py EVENTS...: each line of these records is valid by the published schema, which refuses mistakes."""
import json
import sys
from pathlib import Path

import jsonschema

schema = json.loads((Path(__file__).resolve().parents[2] / "chaos/docs/events.schema.json").read_text(encoding="utf-8"))
validator = jsonschema.Draft202012Validator(schema)
wrong, first = [], {}
for name in sys.argv[1:]:
    for number, line in enumerate(Path(name).read_text(encoding="utf-8").splitlines(), 1):
        event = json.loads(line)
        first.setdefault(event["type"], event)
        wrong += [f"{name}:{number}: {list(e.absolute_path)}: {e.message[:200]}" for e in validator.iter_errors(event)]
for kind, event in first.items():
    wrong += [f"accepted: {kind} with a wrong {key}" for key in event if validator.is_valid({**event, key: [[[]]]})]
if not {"run", "op", "end"} <= first.keys():
    wrong.append(f"only these types of events were found: {sorted(first)}")
print("\n".join(wrong[:20]) if wrong else "all as expected")
