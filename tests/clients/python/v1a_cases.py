"""Runs the cases of `../js/v1a/cases.ts`, which the environment holds as JSON."""

import json
import os

from pylota import VerificationError, verify

cases = json.loads(os.environ["CASES"])
for case in cases:
    try:
        event = verify(case["key"], case["headers"], case["body"], endpoint_id=case.get("endpointId"))
    except VerificationError as error:
        code, words = case["refusal"] or (None, "")
        assert error.code == code and words in str(error), (case["why"], error.code, str(error))
    else:
        assert case["refusal"] is None and event == json.loads(case["body"]), case["why"]
print(len(cases))
