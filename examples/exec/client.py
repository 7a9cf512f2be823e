"""A client of Redis for assay's exec driver; see docs/reference/exec-protocol.md."""
import json
import socket
import sys

SWAP = "local v = redis.call('GET', KEYS[1]) if (v or '') == ARGV[1] then redis.call('SET', KEYS[1], ARGV[2]) end return v"
# Redis returns these errors before it runs a command. After any other, a change may have happened.
REJECTED = ("READONLY", "LOADING", "MASTERDOWN", "NOREPLICAS", "OOM", "MISCONF")


class Client:
    sock = stream = None

    def call(self, *words):
        """Sends one command, and never repeats it."""
        self.sock.sendall((f"*{len(words)}\r\n" + "".join(f"${len(w.encode())}\r\n{w}\r\n" for w in words)).encode())
        line = self.stream.readline().decode()
        if not line.endswith("\r\n"):
            raise ConnectionError("the server closed the connection")
        kind, rest = line[0], line[1:-2]
        if kind == "-":
            raise OSError(rest)
        if kind != "$" or rest == "-1":
            return None
        data = self.stream.read(int(rest) + 2)
        if len(data) < int(rest) + 2:
            raise ConnectionError("the server closed the connection")
        return data[:-2].decode(errors="replace")

    def handle(self, op, timeout_ms=None, key=None, value=None, old=None, node=None, nodes=None, keys=None, **_):
        timeout = timeout_ms and timeout_ms / 1000
        if self.sock:
            self.sock.settimeout(timeout)
        if op == "hello":
            return {"protocol": 1}
        if op == "open":
            self.sock = socket.create_connection((nodes[node]["host"], nodes[node]["port"]), timeout)
            self.stream = self.sock.makefile("rb")
        elif op == "close":
            self.sock = self.stream = None  # which closes the socket
        elif op == "get":
            return {"value": self.call("GET", key)}
        elif op == "put":
            self.call("SET", key, value)
        elif op == "delete":
            self.call("DEL", key)
        elif op == "cas":
            seen = self.call("EVAL", SWAP, "1", key, old or "", value)
            return {"swapped": seen == old, "value": seen}
        elif op == "inspect":
            return {"values": [self.call("GET", k) for k in keys]}
        else:
            return {"status": "fail", "error": f"{op} is not implemented"}
        return {}


client = Client()
for line in sys.stdin:
    request = json.loads(line)
    try:
        reply = {"status": "ok", **client.handle(**request)}
    except OSError as error:
        # After "unknown" assay closes the connection, on which a late response may still arrive.
        reply = {"status": "fail" if str(error).startswith(REJECTED) else "unknown", "error": str(error)}
    print(json.dumps({"id": request["id"], **reply}), flush=True)
