"""HTTP with JSON, to servers on this machine; and waiting for conditions."""

import http.client
import json
import time
import urllib.parse

hq_ports = set()  # of the HQs of this process's chains
hq_answers = None  # the test suite puts a set here, and checks what it collects against HQ's contract


def record_hq_answer(method, target, answer, text):
    """Keep an answer of HQ's API for the test suite. An attachment's bytes are left out."""
    if hq_answers is not None and target.startswith("/v1/"):
        is_file = answer.headers.get_content_disposition() == "attachment"
        hq_answers.add((method, target, answer.status, answer.headers.get_content_type(), None if is_file else text))


def call(url, method="GET", token=None, body=None, headers=None, timeout=10):
    """One request; returns (status, headers, JSON or an attachment's bytes or None). OSError if no answer came."""
    parts = urllib.parse.urlsplit(url)
    target = urllib.parse.urlunsplit(("", "", *parts[2:])) or "/"
    sent = {"Accept": "application/json", **(headers or {})}
    data = None
    if token:
        sent["Authorization"] = f"Bearer {token}"
    if body is not None:
        data = json.dumps(body).encode()
        sent["Content-Type"] = "application/json"
    connection = http.client.HTTPConnection(parts.hostname, parts.port, timeout=timeout)
    try:
        connection.request(method, target, data, sent)
        answer = connection.getresponse()
        text = answer.read()
    except http.client.HTTPException as error:
        raise ConnectionError(f"{url}: {error!r}") from error
    finally:
        connection.close()
    if parts.port in hq_ports:
        record_hq_answer(method, target, answer, text)
    if answer.headers.get_content_disposition() == "attachment":
        return answer.status, answer.headers, text
    try:
        value = json.loads(text)
    except ValueError:
        value = None
    return answer.status, answer.headers, value


def wait_until(condition, seconds, every=0.02, longest=0):
    """The condition's first true value, or its last value when the time is over.

    The pause between two checks is `every` seconds. In a long wait it grows to `longest` seconds, if that is more."""
    began = time.monotonic()
    while True:
        value = condition()
        waited = time.monotonic() - began
        if value or waited >= seconds:
            return value
        time.sleep(max(every, min(waited / 5, longest)))
