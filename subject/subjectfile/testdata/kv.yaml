name: kv
driver: http
vars: {reads: local}
roles:
  node: {image: "example.org/kv:1.0", count: 3, ports: 8080, command: "--reads {{reads}}"}
settings:
  fast:
    promises: [recovers]
  safe:
    vars: {reads: quorum}
    promises: [recovers, linearizable]
