"""A service with the interface of Amazon S3 on loopback, with an empty bucket and a key for it, which it checks.
Says its port, the key's id and its secret, and ends with its input."""

import os
import sys

# Those below; all that follows has to be signed.
os.environ["INITIAL_NO_AUTH_ACTION_COUNT"] = "4"

import boto3
from moto.server import ThreadedMotoServer
from werkzeug.sansio.request import Request

# Werkzeug decodes the slashes in a query. Then moto refuses the signature of any client that lists a folder, also that of boto3.
Request.url = property(lambda self: f"{self.base_url}?{self.query_string.decode()}".removesuffix("?"))

POLICY = '{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"s3:*","Resource":"*"}]}'

server = ThreadedMotoServer(ip_address="127.0.0.1", port=0, verbose=False)
server.start()
port = server.get_host_and_port()[1]


def client(service):
    return boto3.client(
        service,
        endpoint_url=f"http://127.0.0.1:{port}",
        region_name="us-east-1",
        aws_access_key_id="anybody",
        aws_secret_access_key="anything",
    )


client("s3").create_bucket(Bucket="pictures")
iam = client("iam")
iam.create_user(UserName="starling")
iam.put_user_policy(UserName="starling", PolicyName="all", PolicyDocument=POLICY)
key = iam.create_access_key(UserName="starling")["AccessKey"]
print(port, key["AccessKeyId"], key["SecretAccessKey"], flush=True)
sys.stdin.read()
