# Five small services. One call has no timeout, and one is retried without backoff.
# `chaos explore --links chaos/explore/shop.yaml` finds both.
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: shop}
spec:
  duration: 4s
  lab:
    nodes:
      web:
        files:
          service.py: &service |
            # Each argument is a service that is called for every request: ADDRESS[,timeout=SECONDS][,attempts=N][,optional]
            import http.client, http.server, sys
            def call(address, timeout=None, attempts=1, optional=None):
                for _ in range(int(attempts)):
                    try:
                        c = http.client.HTTPConnection(address, 8080, timeout=timeout and float(timeout))
                        c.request("GET", "/")
                        status = c.getresponse().status
                        c.close()
                        if status == 200:
                            return True
                    except OSError:
                        pass
                return optional is not None
            calls = [(w[0], dict(o.partition("=")[::2] for o in w[1:])) for w in (a.split(",") for a in sys.argv[1:])]
            class Service(http.server.BaseHTTPRequestHandler):
                def do_GET(self):
                    self.send_response(200 if all([call(a, **options) for a, options in calls]) else 502)
                    self.send_header("Content-Length", "0")
                    self.end_headers()
                def log_message(self, *args):
                    pass
            http.server.ThreadingHTTPServer.request_queue_size = 128
            http.server.ThreadingHTTPServer(("", 8080), Service).serve_forever()
        run: python3 ${dir}/service.py ${ads.ip},timeout=0.05,optional ${cart.ip},timeout=1 ${payment.ip}
        ready: {tcp: 8080}
        needs: {python3: python3}
      cart:
        files: {service.py: *service}
        run: python3 ${dir}/service.py ${stock.ip},timeout=0.05,attempts=10
        ready: {tcp: 8080}
      ads: {files: {service.py: *service}, run: 'python3 ${dir}/service.py', ready: {tcp: 8080}}
      payment: {files: {service.py: *service}, run: 'python3 ${dir}/service.py', ready: {tcp: 8080}}
      stock: {files: {service.py: *service}, run: 'python3 ${dir}/service.py', ready: {tcp: 8080}}
      user: {}
  observe:
    workloads:
      - {name: visit, system: http, url: 'http://${web.ip}:8080/', endpoints: user, clients: 10, rate: 10/s}
  expect:
    - links[web>ads].survives == true      # missing advertisements must not cause an error
    - links[web>cart].cut == errors
