"""A client of RabbitMQ for assay's exec driver; see docs/reference/exec-protocol.md."""
import gc
import json
import signal
import sys

import pika

QUEUE_TYPE = sys.argv[1]
PERSISTENT = pika.BasicProperties(delivery_mode=2)


class Timeout(BaseException):  # pika would catch an Exception
    pass


def expire(*_):
    raise Timeout()


class Client:
    def handle(self, op, key=None, value=None, node=None, nodes=None, **_):
        if key and key not in self.declared:
            self.channel.queue_declare(key, durable=True, arguments={"x-queue-type": QUEUE_TYPE})
            self.declared.add(key)
        if op == "hello":
            return {"protocol": 1}
        if op == "open":
            address = pika.ConnectionParameters(nodes[node]["host"], nodes[node]["port"], heartbeat=0)
            self.channel, self.declared = pika.BlockingConnection(address).channel(), set()
            self.channel.confirm_delivery()
        elif op == "close":
            self.channel = None
            gc.collect()  # closes the socket; pika's close would wait for the server
        elif op == "enqueue":  # returns when the broker has confirmed the message
            self.channel.basic_publish("", key, value, PERSISTENT, mandatory=True)
        elif op == "dequeue":
            delivery, _, body = self.channel.basic_get(key)
            if delivery:  # if the acknowledgement is lost, the message is delivered again
                self.channel.basic_ack(delivery.delivery_tag)
            return {"value": delivery and body.decode(errors="replace")}
        else:
            return {"status": "fail", "error": f"{op} is not implemented"}
        return {}


client = Client()
signal.signal(signal.SIGALRM, expire)  # pika's calls have no time limit
for line in sys.stdin:
    request = json.loads(line)
    try:
        try:
            signal.setitimer(signal.ITIMER_REAL, request.get("timeout_ms", 0) / 1000)
            reply = {"status": "ok", **client.handle(**request)}
        finally:
            signal.setitimer(signal.ITIMER_REAL, 0)
    except (Timeout, OSError, pika.exceptions.AMQPError) as error:
        reply = {"status": "unknown", "error": repr(error)}  # assay then reconnects
    print(json.dumps({"id": request["id"], **reply}), flush=True)
