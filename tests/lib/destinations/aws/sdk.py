"""Makes calls with boto3, AWS's own SDK. Each line of input is a call, and each line of output its result."""
import json
import sys

import boto3
from botocore.config import Config
from botocore.exceptions import ClientError

CONFIG = Config(s3={"addressing_style": "path"}, retries={"total_max_attempts": 1}, proxies={})
clients = {}

for line in sys.stdin:
    call = json.loads(line)
    name = json.dumps(call["client"])
    if name not in clients:
        clients[name] = boto3.client(config=CONFIG, **call["client"])
    try:
        result = getattr(clients[name], call["method"])(**call["input"])
        if "Body" in result:
            result["Body"] = result["Body"].read().decode()
        print(json.dumps({"result": result}, default=str), flush=True)
    except ClientError as error:
        print(json.dumps({"error": str(error)}), flush=True)
