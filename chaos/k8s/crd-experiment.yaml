# SPDX-License-Identifier: GPL-2.0-only
#
# Experiments: the same file that `chaos run` takes. A field with two forms (100ms or {latency: 100ms}) has no type
# here, only the bounds of each form; the agents validate the spec again, and refuse it with the field's path and a reason.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: experiments.netchaos.dev}
spec:
  group: netchaos.dev
  scope: Namespaced
  names:
    kind: Experiment
    listKind: ExperimentList
    plural: experiments
    singular: experiment
    shortNames:
      - chaos
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: Phase, type: string, jsonPath: .status.phase}
        - {name: Reason, type: string, jsonPath: .status.reason}
        - {name: Verdict, type: string, jsonPath: .status.verdict}
        - {name: Started, type: date, jsonPath: .status.startAt}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          type: object
          description: Faults between pods, what is watched meanwhile, and what must hold.
          required:
            - spec
          properties:
            apiVersion: {type: string}
            kind: {type: string}
            metadata:
              type: object
              properties:
                name: {type: string, maxLength: 63}
            spec:
              # BEGIN chaos schema --kubernetes
              properties:
                vars:
                  additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                  maxProperties: 4096
                  type: object
                  description: "Variables with their default values, which `--set NAME=VALUE` overrides. `${NAME}` inserts one into any value. `{if: NAME, then: A, else: B}` in place of a value chooses by a boolean variable; if the chosen branch is missing, the key or list item is omitted."
                seed:
                  pattern: "^[0-9]{1,19}$"
                  minimum: 0
                  x-kubernetes-int-or-string: true
                  description: "Seed for all random choices: the same seed gives the same faults. If omitted, one is generated and recorded."
                duration:
                  pattern: "^(until-stopped| *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *)$"
                  type: string
                  description: "Duration of the run, or until-stopped."
                settle:
                  pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                  minimum: 0
                  maximum: 0
                  x-kubernetes-int-or-string: true
                  description: "How long the system may settle after the clients have stopped, before its state is final. If omitted, the run waits while replicas differ or missing writes still arrive, for at most 30s, and as long again if invariants have taken longer to settle."
                allowHost:
                  type: boolean
                  description: "Allow faults in the network namespace that chaos itself runs in. Not available in a cluster. Default: false."
                maxEndpoints:
                  minimum: 1
                  maximum: 1000000
                  type: integer
                  description: "Refuse to run if the selectors match more processes, containers or pods than this."
                lab:
                  properties:
                    nodes:
                      additionalProperties:
                        properties:
                          files:
                            additionalProperties:
                              properties:
                                file:
                                  minLength: 1
                                  type: string
                                  description: "Text file to copy unchanged, relative to the experiment file."
                              required: [file]
                              pattern: ""
                              x-kubernetes-preserve-unknown-fields: true
                            maxProperties: 4096
                            type: object
                            description: "Files to create in the node's directory, as a map of names to contents, in which `${ip}` and other variables are expanded. `{file: PATH}` instead of the contents copies a file unchanged."
                          run:
                            minItems: 1
                            maxItems: 4096
                            minLength: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Command lines to start, in this order. They run in the node's own directory, so a program elsewhere needs an absolute path."
                          env:
                            additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                            maxProperties: 4096
                            type: object
                            description: "Environment variables of the commands, in addition to those of chaos."
                          depends_on:
                            minItems: 1
                            maxItems: 4096
                            minLength: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: Nodes that must be ready before this one starts.
                          sh:
                            type: boolean
                            description: "Run each command with /bin/sh -c. Default: false."
                          user:
                            minLength: 1
                            type: string
                            description: "User that runs the commands and owns the files; it needs access to the run directory. Defaults to the user who runs chaos."
                          disk:
                            pattern: "^ *[0-9]+(\\.[0-9]+)?([bB]|[kKmMgG]([iI]?[bB]|[bB][iI][tT]))?(\\.\\.[0-9]+(\\.[0-9]+)?([bB]|[kKmMgG]([iI]?[bB]|[bB][iI][tT]))?)? *$"
                            minimum: 0
                            x-kubernetes-int-or-string: true
                            description: "Size of a dedicated in-memory file system at ${dir}/disk, which a `disk` fault can fill."
                          ready:
                            properties:
                              tcp:
                                minimum: 1
                                maximum: 65535
                                type: integer
                                description: Ready when this port accepts connections.
                              http:
                                minLength: 1
                                type: string
                                description: Ready when this URL returns a 2xx status.
                              command:
                                minLength: 1
                                type: string
                                description: Ready when this command exits with 0.
                              within:
                                pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                                minimum: 0
                                maximum: 0
                                x-kubernetes-int-or-string: true
                                description: "Timeout for becoming ready. Default: 10s."
                            type: object
                            description: "Readiness probe. One of tcp, http and command."
                          needs:
                            additionalProperties: {type: string}
                            maxProperties: 4096
                            type: object
                            description: "Programs that must be installed, each with its Debian package or with a sentence that says how to get it. A path may contain `*`, or name a directory such as that of a Python module."
                        nullable: true
                        type: object
                      maxProperties: 4096
                      type: object
                      description: "Nodes by name. Each is a network namespace with its own address, and an endpoint of the same name. The names resolve in all nodes."
                    warm_up:
                      pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                      minimum: 0
                      maximum: 0
                      x-kubernetes-int-or-string: true
                      description: "How long the run waits, after the nodes are ready, for the first response to each role probe and workload. It then starts regardless. Default: 5s."
                  required: [nodes]
                  type: object
                  description: Servers that chaos starts on this host for the run. Not available in a cluster.
                endpoints:
                  additionalProperties:
                    minItems: 1
                    maxItems: 4096
                    properties:
                      netns:
                        pattern: "^.+$"
                        minimum: 0
                        maximum: 2147483647
                        x-kubernetes-int-or-string: true
                        description: "Network namespace, by name, path or pid. With `interface`, the namespace of that device. Not available in a cluster."
                      cidr:
                        minLength: 1
                        type: string
                        description: "IP address range, local or remote."
                      host:
                        minLength: 1
                        type: string
                        description: "Addresses of a DNS name, which is re-resolved during the run unless the experiment has a `dns` fault."
                      interface:
                        minLength: 1
                        type: string
                        description: Traffic on this network device. Not available in a cluster.
                      process:
                        properties:
                          comm:
                            minLength: 1
                            type: string
                            description: "Process name (comm), at most 15 bytes."
                          pid:
                            pattern: "^[0-9]+$"
                            minimum: 1
                            maximum: 2147483647
                            x-kubernetes-int-or-string: true
                            description: Process ID.
                          exe:
                            minLength: 1
                            type: string
                            description: Path or basename of the executable.
                          args:
                            minLength: 1
                            type: string
                            description: "Glob over the arguments joined by spaces: `*` matches any string, `?` one character."
                          user:
                            pattern: "^.+$"
                            minimum: 0
                            maximum: 4294967295
                            x-kubernetes-int-or-string: true
                            description: User name or UID.
                          tree:
                            type: boolean
                            description: "Whether to include all descendants of the process. Default: false."
                        minLength: 1
                        x-kubernetes-preserve-unknown-fields: true
                        description: Traffic on the sockets of matching processes. Not available in a cluster.
                      cgroup:
                        properties:
                          path:
                            minLength: 1
                            type: string
                            description: Path from the root of the cgroup tree.
                          subtree:
                            type: boolean
                            description: "Whether to include descendant cgroups. Default: true."
                        required: [path]
                        minLength: 1
                        x-kubernetes-preserve-unknown-fields: true
                        description: Processes of a cgroup. Not available in a cluster.
                      unit:
                        minLength: 1
                        type: string
                        description: "Processes of a systemd unit, by name or as a glob. Not available in a cluster."
                      container:
                        properties:
                          name:
                            minLength: 1
                            type: string
                            description: "Container name, a glob such as \"web-*\", a label as KEY=VALUE, or an ID prefix."
                          compose:
                            minLength: 1
                            type: string
                            description: "All containers of a Compose service, as PROJECT/SERVICE."
                          id:
                            minLength: 1
                            type: string
                            description: Prefix of the container ID.
                          pod:
                            minLength: 1
                            type: string
                            description: "Name of the container's pod."
                          namespace:
                            minLength: 1
                            type: string
                            description: "Namespace of the container's pod."
                        minLength: 1
                        x-kubernetes-preserve-unknown-fields: true
                        description: A container. Not available in a cluster.
                      pods:
                        properties:
                          namespace:
                            minLength: 1
                            type: string
                            description: "Pods in this namespace. In a cluster, defaults to the namespace of the Experiment."
                          name: {minLength: 1, type: string, description: Name of a pod.}
                          labels:
                            additionalProperties: {type: string}
                            minProperties: 1
                            maxProperties: 4096
                            type: object
                            description: Pods with all these labels.
                          node: {minLength: 1, type: string, description: Pods on this node.}
                          namespaces:
                            minItems: 1
                            maxItems: 4096
                            minLength: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: Pods in these namespaces.
                          names:
                            minItems: 1
                            maxItems: 4096
                            minLength: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: "These pods, as NAMESPACE/NAME."
                          expressions:
                            minItems: 1
                            maxItems: 4096
                            items:
                              properties:
                                key: {minLength: 1, type: string, description: Label key.}
                                operator:
                                  type: string
                                  enum: [In, NotIn, Exists, DoesNotExist]
                                  description: "Operator, as in a Kubernetes label selector."
                                values:
                                  maxItems: 4096
                                  items: {type: string}
                                  nullable: true
                                  type: array
                                  description: "Label values, for In and NotIn."
                              required: [key, operator]
                              type: object
                            type: array
                            description: Pods whose labels satisfy all these requirements.
                          hostNetwork:
                            type: boolean
                            description: "Whether to include hostNetwork pods. In a cluster, such pods are rejected unless this is true."
                          device:
                            minLength: 1
                            type: string
                            description: Restricts the selection to this network device of the pods.
                          container:
                            minLength: 1
                            type: string
                            description: Restricts the selection to the sockets of this container.
                          process:
                            minLength: 1
                            type: string
                            description: Restricts the selection to the sockets of processes with this name.
                          annotations:
                            additionalProperties: {type: string}
                            minProperties: 1
                            maxProperties: 4096
                            type: object
                            description: Pods with all these annotations. Only in a cluster.
                          nodes:
                            minItems: 1
                            maxItems: 4096
                            minLength: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: Pods on one of these nodes. Only in a cluster.
                          nodeLabels:
                            additionalProperties: {type: string}
                            minProperties: 1
                            maxProperties: 4096
                            type: object
                            description: Pods on nodes with all these labels. Only in a cluster.
                          phases:
                            minItems: 1
                            maxItems: 4096
                            minLength: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: Pods in one of these phases. Only in a cluster.
                          fields:
                            additionalProperties: {type: string}
                            minProperties: 1
                            maxProperties: 4096
                            type: object
                            description: Pods with all these fields. Only in a cluster.
                        type: object
                        description: "Kubernetes or podman pods, including those that start later."
                      ssh:
                        minLength: 1
                        type: string
                        description: "Machine on which the selector is matched, as a destination of ssh. Alone, it selects that whole machine. Not available in a cluster."
                      ports:
                        minItems: 1
                        maxItems: 64
                        pattern: "^[0-9]+(-[0-9]+)?$"
                        minimum: 1
                        maximum: 65535
                        x-kubernetes-preserve-unknown-fields: true
                        description: Restricts the selector to these local ports.
                      proto:
                        pattern: "^(tcp|udp|sctp|icmp|icmpv6|vrrp|[0-9]{1,3})$"
                        minimum: 1
                        maximum: 255
                        x-kubernetes-int-or-string: true
                        description: "Restricts the selector to this protocol: tcp, udp, sctp, icmp, icmpv6, vrrp or 1 to 255."
                      not:
                        minItems: 1
                        maxItems: 4096
                        properties:
                          netns:
                            pattern: "^.+$"
                            minimum: 0
                            maximum: 2147483647
                            x-kubernetes-int-or-string: true
                            description: "Network namespace, by name, path or pid. With `interface`, the namespace of that device. Not available in a cluster."
                          cidr:
                            minLength: 1
                            type: string
                            description: "IP address range, local or remote."
                          host:
                            minLength: 1
                            type: string
                            description: "Addresses of a DNS name, which is re-resolved during the run unless the experiment has a `dns` fault."
                          interface:
                            minLength: 1
                            type: string
                            description: Traffic on this network device. Not available in a cluster.
                          process:
                            properties:
                              comm:
                                minLength: 1
                                type: string
                                description: "Process name (comm), at most 15 bytes."
                              pid:
                                pattern: "^[0-9]+$"
                                minimum: 1
                                maximum: 2147483647
                                x-kubernetes-int-or-string: true
                                description: Process ID.
                              exe:
                                minLength: 1
                                type: string
                                description: Path or basename of the executable.
                              args:
                                minLength: 1
                                type: string
                                description: "Glob over the arguments joined by spaces: `*` matches any string, `?` one character."
                              user:
                                pattern: "^.+$"
                                minimum: 0
                                maximum: 4294967295
                                x-kubernetes-int-or-string: true
                                description: User name or UID.
                              tree:
                                type: boolean
                                description: "Whether to include all descendants of the process. Default: false."
                            minLength: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: Traffic on the sockets of matching processes. Not available in a cluster.
                          cgroup:
                            properties:
                              path:
                                minLength: 1
                                type: string
                                description: Path from the root of the cgroup tree.
                              subtree:
                                type: boolean
                                description: "Whether to include descendant cgroups. Default: true."
                            required: [path]
                            minLength: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: Processes of a cgroup. Not available in a cluster.
                          unit:
                            minLength: 1
                            type: string
                            description: "Processes of a systemd unit, by name or as a glob. Not available in a cluster."
                          container:
                            properties:
                              name:
                                minLength: 1
                                type: string
                                description: "Container name, a glob such as \"web-*\", a label as KEY=VALUE, or an ID prefix."
                              compose:
                                minLength: 1
                                type: string
                                description: "All containers of a Compose service, as PROJECT/SERVICE."
                              id:
                                minLength: 1
                                type: string
                                description: Prefix of the container ID.
                              pod:
                                minLength: 1
                                type: string
                                description: "Name of the container's pod."
                              namespace:
                                minLength: 1
                                type: string
                                description: "Namespace of the container's pod."
                            minLength: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: A container. Not available in a cluster.
                          pods:
                            properties:
                              namespace:
                                minLength: 1
                                type: string
                                description: "Pods in this namespace. In a cluster, defaults to the namespace of the Experiment."
                              name: {minLength: 1, type: string, description: Name of a pod.}
                              labels:
                                additionalProperties: {type: string}
                                minProperties: 1
                                maxProperties: 4096
                                type: object
                                description: Pods with all these labels.
                              node: {minLength: 1, type: string, description: Pods on this node.}
                              namespaces:
                                minItems: 1
                                maxItems: 4096
                                minLength: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: Pods in these namespaces.
                              names:
                                minItems: 1
                                maxItems: 4096
                                minLength: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: "These pods, as NAMESPACE/NAME."
                              expressions:
                                minItems: 1
                                maxItems: 4096
                                items:
                                  properties:
                                    key: {minLength: 1, type: string, description: Label key.}
                                    operator:
                                      type: string
                                      enum: [In, NotIn, Exists, DoesNotExist]
                                      description: "Operator, as in a Kubernetes label selector."
                                    values:
                                      maxItems: 4096
                                      items: {type: string}
                                      nullable: true
                                      type: array
                                      description: "Label values, for In and NotIn."
                                  required: [key, operator]
                                  type: object
                                type: array
                                description: Pods whose labels satisfy all these requirements.
                              hostNetwork:
                                type: boolean
                                description: "Whether to include hostNetwork pods. In a cluster, such pods are rejected unless this is true."
                              device:
                                minLength: 1
                                type: string
                                description: Restricts the selection to this network device of the pods.
                              container:
                                minLength: 1
                                type: string
                                description: Restricts the selection to the sockets of this container.
                              process:
                                minLength: 1
                                type: string
                                description: Restricts the selection to the sockets of processes with this name.
                              annotations:
                                additionalProperties: {type: string}
                                minProperties: 1
                                maxProperties: 4096
                                type: object
                                description: Pods with all these annotations. Only in a cluster.
                              nodes:
                                minItems: 1
                                maxItems: 4096
                                minLength: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: Pods on one of these nodes. Only in a cluster.
                              nodeLabels:
                                additionalProperties: {type: string}
                                minProperties: 1
                                maxProperties: 4096
                                type: object
                                description: Pods on nodes with all these labels. Only in a cluster.
                              phases:
                                minItems: 1
                                maxItems: 4096
                                minLength: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: Pods in one of these phases. Only in a cluster.
                              fields:
                                additionalProperties: {type: string}
                                minProperties: 1
                                maxProperties: 4096
                                type: object
                                description: Pods with all these fields. Only in a cluster.
                            type: object
                            description: "Kubernetes or podman pods, including those that start later."
                        pattern: "[:.]"
                        x-kubernetes-preserve-unknown-fields: true
                        description: "Selector, or list of selectors, to exclude."
                      pick:
                        properties:
                          mode:
                            type: string
                            enum: [all, one, fixed, fixed-percent, random-max-percent]
                            description: Selection mode.
                          value:
                            minimum: 1
                            maximum: 1000000
                            type: integer
                            description: "Number or percentage of pods, for fixed, fixed-percent and random-max-percent."
                        required: [mode]
                        pattern: "^(all|one|fixed|fixed-percent|random-max-percent)$"
                        x-kubernetes-preserve-unknown-fields: true
                        description: "Selects a subset of the pods. It is sampled at the start, so pods that start later are excluded."
                    pattern: "[:.]"
                    x-kubernetes-preserve-unknown-fields: true
                  maxProperties: 4096
                  type: object
                  description: "Named targets for faults, probes and workloads. Each is a selector or a list of selectors. A selector is a mapping, or a string as on the command line, such as compose:shop/web."
                systems:
                  minItems: 1
                  maxItems: 4096
                  items:
                    properties:
                      name:
                        pattern: "^[A-Za-z0-9][A-Za-z0-9_.-]*$"
                        minLength: 1
                        maxLength: 63
                        type: string
                        description: "Name that roles and workloads use in `system`."
                      command:
                        minLength: 1
                        type: string
                        description: "Probe with this command, which runs in the node's network namespace."
                      sh:
                        type: boolean
                        description: "Run the command with /bin/sh -c. Default: true."
                      http:
                        minLength: 1
                        type: string
                        description: Probe with an HTTP request to this URL.
                      tcp:
                        properties:
                          port:
                            minimum: 1
                            maximum: 65535
                            type: integer
                            description: Port to connect to.
                          send:
                            minLength: 1
                            type: string
                            description: "Request to send after connecting. Supports the escapes \\n, \\r, \\t, \\\\ and \\xHH."
                        required: [port]
                        type: object
                        description: Probe over a TCP connection.
                      session:
                        properties:
                          command:
                            minLength: 1
                            type: string
                            description: "Program to run in the node's network namespace. It should exit if it cannot reach the server, and is then started again."
                          send:
                            minLength: 1
                            type: string
                            description: "Request to write. Supports the escapes \\n, \\r, \\t, \\\\ and \\xHH. The response ends with the line that matches `leader`, `candidate` or `follower`."
                        required: [command, send]
                        type: object
                        description: Probe through a long-running program.
                      leader:
                        minLength: 1
                        type: string
                        description: Regular expression that matches the response of a leader.
                      candidate:
                        minLength: 1
                        type: string
                        description: Regular expression that matches the response of a candidate.
                      follower:
                        minLength: 1
                        type: string
                        description: "Regular expression that matches the response of a follower. By default, any that is not of a leader or a candidate, except an HTTP error. The status 503 is such an error only if it comes without an epoch, and other followers respond with 2xx."
                      epoch:
                        minLength: 1
                        type: string
                        description: "Regular expression whose first group captures the epoch or term in the response: a decimal number, or a hexadecimal one after 0x."
                      workload:
                        properties:
                          setup:
                            properties:
                              command: {minLength: 1, type: string, description: Command to run.}
                              sh:
                                type: boolean
                                description: "Run the command with /bin/sh -c. Default: false."
                            required: [command]
                            minLength: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: "A command that runs once before the run, at the first endpoint. It runs again for a workload with another first endpoint or target, and for each if it uses the name of the workload."
                          session:
                            properties:
                              command: {minLength: 1, type: string, description: Program to run.}
                              sh:
                                type: boolean
                                description: "Run the command with /bin/sh -c. Default: false."
                              send: {minLength: 1, type: string, description: Data to send first.}
                              ready:
                                minLength: 1
                                type: string
                                description: "Regular expression for the line that signals readiness. Needed for a program that starts slowly: the run begins when the programs of all clients have printed it, also of those that an open workload may add. A timeout restarts the program. The next request waits for it up to its timeout, which then begins again; if the usual start takes longer, it counts in requests.stalled."
                            required: [command]
                            minLength: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Long-running program of each client, for `send`."
                          tcp:
                            properties:
                              port:
                                minimum: 1
                                maximum: 65535
                                type: integer
                                description: Port to connect to.
                              send: {minLength: 1, type: string, description: Data to send first.}
                              ready:
                                minLength: 1
                                type: string
                                description: "Regular expression for the line that signals readiness. Needed for a program that starts slowly: the run begins when the programs of all clients have printed it, also of those that an open workload may add. A timeout restarts the program. The next request waits for it up to its timeout, which then begins again; if the usual start takes longer, it counts in requests.stalled."
                            required: [port]
                            minimum: 1
                            maximum: 65535
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Persistent connection of each client, for `send`."
                          not_leader:
                            minLength: 1
                            type: string
                            description: "Regular expression for the response line with which a follower refuses any operation. Such a request has had no effect, and is no error while another node of the workload serves; all other failures are. Without it, chaos infers from the run which nodes are followers."
                          set:
                            properties:
                              add:
                                properties:
                                  command:
                                    minLength: 1
                                    type: string
                                    description: Command that performs the operation.
                                  sh:
                                    type: boolean
                                    description: "Run the command with /bin/sh -c. Default: false."
                                  http:
                                    properties:
                                      url: {minLength: 1, type: string, description: Request URL.}
                                      method:
                                        type: string
                                        enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                        description: "HTTP method. Default: GET."
                                      headers:
                                        additionalProperties: {pattern: ".", x-kubernetes-preserve-unknown-fields: true}
                                        maxProperties: 4096
                                        type: object
                                        description: Request headers. A value that is given by reference is never recorded.
                                      token:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: Authentication token. HTTP sends it as a bearer token in the Authorization header.
                                      ca_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the CA certificates for verifying the server.
                                      cert_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the client certificate.
                                      key_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "PEM file with the key of the client certificate. Defaults to `cert_file`."
                                      insecure:
                                        type: boolean
                                        description: "Do not verify the certificate of the server. Default: false."
                                      http2:
                                        type: boolean
                                        description: "Use HTTP/2 instead of HTTP/1.1; without TLS, with prior knowledge (h2c). Default: false."
                                      follow_redirects:
                                        type: boolean
                                        description: "Follow up to 10 redirects, with the same method and headers, and judge the last response. Another scheme, host or port gets no token, cookie or header with a secret value. Default: false."
                                      body: {minLength: 1, type: string, description: Request body.}
                                      status:
                                        minItems: 1
                                        maxItems: 4096
                                        pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                        minimum: 100
                                        maximum: 599
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "Status codes and ranges that count as success. Default: 200..299."
                                    required: [url]
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: HTTP request to send.
                                  send:
                                    minLength: 1
                                    type: string
                                    description: "Request to send over the client's session or connection."
                                  ok:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates success. Its first group captures the value, if the operation returns one; a `list` and the read of a bank return several, and need `value`. In the read of a set it must then be the element, unless the group has only literal text."
                                  fail:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates a definite failure.
                                  unknown:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates an indeterminate outcome.
                                  none:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates completion with no value, or with a different value than expected. An HTTP status of 500 or more matches only a pattern such as `^HTTP 500`."
                                  value:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line whose first group captures a value, if `ok` does not. The first match counts; all do in a `list`, and in the read of a set or a bank."
                                type: object
                                description: "Adds ${value}."
                              read:
                                properties:
                                  command:
                                    minLength: 1
                                    type: string
                                    description: Command that performs the operation.
                                  sh:
                                    type: boolean
                                    description: "Run the command with /bin/sh -c. Default: false."
                                  http:
                                    properties:
                                      url: {minLength: 1, type: string, description: Request URL.}
                                      method:
                                        type: string
                                        enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                        description: "HTTP method. Default: GET."
                                      headers:
                                        additionalProperties: {pattern: ".", x-kubernetes-preserve-unknown-fields: true}
                                        maxProperties: 4096
                                        type: object
                                        description: Request headers. A value that is given by reference is never recorded.
                                      token:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: Authentication token. HTTP sends it as a bearer token in the Authorization header.
                                      ca_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the CA certificates for verifying the server.
                                      cert_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the client certificate.
                                      key_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "PEM file with the key of the client certificate. Defaults to `cert_file`."
                                      insecure:
                                        type: boolean
                                        description: "Do not verify the certificate of the server. Default: false."
                                      http2:
                                        type: boolean
                                        description: "Use HTTP/2 instead of HTTP/1.1; without TLS, with prior knowledge (h2c). Default: false."
                                      follow_redirects:
                                        type: boolean
                                        description: "Follow up to 10 redirects, with the same method and headers, and judge the last response. Another scheme, host or port gets no token, cookie or header with a secret value. Default: false."
                                      body: {minLength: 1, type: string, description: Request body.}
                                      status:
                                        minItems: 1
                                        maxItems: 4096
                                        pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                        minimum: 100
                                        maximum: 599
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "Status codes and ranges that count as success. Default: 200..299."
                                    required: [url]
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: HTTP request to send.
                                  send:
                                    minLength: 1
                                    type: string
                                    description: "Request to send over the client's session or connection."
                                  ok:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates success. Its first group captures the value, if the operation returns one; a `list` and the read of a bank return several, and need `value`. In the read of a set it must then be the element, unless the group has only literal text."
                                  fail:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates a definite failure.
                                  unknown:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates an indeterminate outcome.
                                  none:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates completion with no value, or with a different value than expected. An HTTP status of 500 or more matches only a pattern such as `^HTTP 500`."
                                  value:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line whose first group captures a value, if `ok` does not. The first match counts; all do in a `list`, and in the read of a set or a bank."
                                type: object
                                description: "Tests whether ${value} is present."
                              list:
                                properties:
                                  command:
                                    minLength: 1
                                    type: string
                                    description: Command that performs the operation.
                                  sh:
                                    type: boolean
                                    description: "Run the command with /bin/sh -c. Default: false."
                                  http:
                                    properties:
                                      url: {minLength: 1, type: string, description: Request URL.}
                                      method:
                                        type: string
                                        enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                        description: "HTTP method. Default: GET."
                                      headers:
                                        additionalProperties: {pattern: ".", x-kubernetes-preserve-unknown-fields: true}
                                        maxProperties: 4096
                                        type: object
                                        description: Request headers. A value that is given by reference is never recorded.
                                      token:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: Authentication token. HTTP sends it as a bearer token in the Authorization header.
                                      ca_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the CA certificates for verifying the server.
                                      cert_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the client certificate.
                                      key_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "PEM file with the key of the client certificate. Defaults to `cert_file`."
                                      insecure:
                                        type: boolean
                                        description: "Do not verify the certificate of the server. Default: false."
                                      http2:
                                        type: boolean
                                        description: "Use HTTP/2 instead of HTTP/1.1; without TLS, with prior knowledge (h2c). Default: false."
                                      follow_redirects:
                                        type: boolean
                                        description: "Follow up to 10 redirects, with the same method and headers, and judge the last response. Another scheme, host or port gets no token, cookie or header with a secret value. Default: false."
                                      body: {minLength: 1, type: string, description: Request body.}
                                      status:
                                        minItems: 1
                                        maxItems: 4096
                                        pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                        minimum: 100
                                        maximum: 599
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "Status codes and ranges that count as success. Default: 200..299."
                                    required: [url]
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: HTTP request to send.
                                  send:
                                    minLength: 1
                                    type: string
                                    description: "Request to send over the client's session or connection."
                                  ok:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates success. Its first group captures the value, if the operation returns one; a `list` and the read of a bank return several, and need `value`. In the read of a set it must then be the element, unless the group has only literal text."
                                  fail:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates a definite failure.
                                  unknown:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates an indeterminate outcome.
                                  none:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates completion with no value, or with a different value than expected. An HTTP status of 500 or more matches only a pattern such as `^HTTP 500`."
                                  value:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line whose first group captures a value, if `ok` does not. The first match counts; all do in a `list`, and in the read of a set or a bank."
                                type: object
                                description: Lists all values at the end of the run.
                            required: [add, read, list]
                            type: object
                            description: Operations of check set.
                          register:
                            properties:
                              read:
                                properties:
                                  command:
                                    minLength: 1
                                    type: string
                                    description: Command that performs the operation.
                                  sh:
                                    type: boolean
                                    description: "Run the command with /bin/sh -c. Default: false."
                                  http:
                                    properties:
                                      url: {minLength: 1, type: string, description: Request URL.}
                                      method:
                                        type: string
                                        enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                        description: "HTTP method. Default: GET."
                                      headers:
                                        additionalProperties: {pattern: ".", x-kubernetes-preserve-unknown-fields: true}
                                        maxProperties: 4096
                                        type: object
                                        description: Request headers. A value that is given by reference is never recorded.
                                      token:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: Authentication token. HTTP sends it as a bearer token in the Authorization header.
                                      ca_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the CA certificates for verifying the server.
                                      cert_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the client certificate.
                                      key_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "PEM file with the key of the client certificate. Defaults to `cert_file`."
                                      insecure:
                                        type: boolean
                                        description: "Do not verify the certificate of the server. Default: false."
                                      http2:
                                        type: boolean
                                        description: "Use HTTP/2 instead of HTTP/1.1; without TLS, with prior knowledge (h2c). Default: false."
                                      follow_redirects:
                                        type: boolean
                                        description: "Follow up to 10 redirects, with the same method and headers, and judge the last response. Another scheme, host or port gets no token, cookie or header with a secret value. Default: false."
                                      body: {minLength: 1, type: string, description: Request body.}
                                      status:
                                        minItems: 1
                                        maxItems: 4096
                                        pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                        minimum: 100
                                        maximum: 599
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "Status codes and ranges that count as success. Default: 200..299."
                                    required: [url]
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: HTTP request to send.
                                  send:
                                    minLength: 1
                                    type: string
                                    description: "Request to send over the client's session or connection."
                                  ok:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates success. Its first group captures the value, if the operation returns one; a `list` and the read of a bank return several, and need `value`. In the read of a set it must then be the element, unless the group has only literal text."
                                  fail:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates a definite failure.
                                  unknown:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates an indeterminate outcome.
                                  none:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates completion with no value, or with a different value than expected. An HTTP status of 500 or more matches only a pattern such as `^HTTP 500`."
                                  value:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line whose first group captures a value, if `ok` does not. The first match counts; all do in a `list`, and in the read of a set or a bank."
                                type: object
                                description: "Reads the value of ${key}."
                              write:
                                properties:
                                  command:
                                    minLength: 1
                                    type: string
                                    description: Command that performs the operation.
                                  sh:
                                    type: boolean
                                    description: "Run the command with /bin/sh -c. Default: false."
                                  http:
                                    properties:
                                      url: {minLength: 1, type: string, description: Request URL.}
                                      method:
                                        type: string
                                        enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                        description: "HTTP method. Default: GET."
                                      headers:
                                        additionalProperties: {pattern: ".", x-kubernetes-preserve-unknown-fields: true}
                                        maxProperties: 4096
                                        type: object
                                        description: Request headers. A value that is given by reference is never recorded.
                                      token:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: Authentication token. HTTP sends it as a bearer token in the Authorization header.
                                      ca_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the CA certificates for verifying the server.
                                      cert_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the client certificate.
                                      key_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "PEM file with the key of the client certificate. Defaults to `cert_file`."
                                      insecure:
                                        type: boolean
                                        description: "Do not verify the certificate of the server. Default: false."
                                      http2:
                                        type: boolean
                                        description: "Use HTTP/2 instead of HTTP/1.1; without TLS, with prior knowledge (h2c). Default: false."
                                      follow_redirects:
                                        type: boolean
                                        description: "Follow up to 10 redirects, with the same method and headers, and judge the last response. Another scheme, host or port gets no token, cookie or header with a secret value. Default: false."
                                      body: {minLength: 1, type: string, description: Request body.}
                                      status:
                                        minItems: 1
                                        maxItems: 4096
                                        pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                        minimum: 100
                                        maximum: 599
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "Status codes and ranges that count as success. Default: 200..299."
                                    required: [url]
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: HTTP request to send.
                                  send:
                                    minLength: 1
                                    type: string
                                    description: "Request to send over the client's session or connection."
                                  ok:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates success. Its first group captures the value, if the operation returns one; a `list` and the read of a bank return several, and need `value`. In the read of a set it must then be the element, unless the group has only literal text."
                                  fail:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates a definite failure.
                                  unknown:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates an indeterminate outcome.
                                  none:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates completion with no value, or with a different value than expected. An HTTP status of 500 or more matches only a pattern such as `^HTTP 500`."
                                  value:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line whose first group captures a value, if `ok` does not. The first match counts; all do in a `list`, and in the read of a set or a bank."
                                type: object
                                description: "Sets ${key} to ${value}."
                            required: [read, write]
                            type: object
                            description: "Operations of check register. If none has ${key}, there is a single register."
                          cas:
                            properties:
                              read:
                                properties:
                                  command:
                                    minLength: 1
                                    type: string
                                    description: Command that performs the operation.
                                  sh:
                                    type: boolean
                                    description: "Run the command with /bin/sh -c. Default: false."
                                  http:
                                    properties:
                                      url: {minLength: 1, type: string, description: Request URL.}
                                      method:
                                        type: string
                                        enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                        description: "HTTP method. Default: GET."
                                      headers:
                                        additionalProperties: {pattern: ".", x-kubernetes-preserve-unknown-fields: true}
                                        maxProperties: 4096
                                        type: object
                                        description: Request headers. A value that is given by reference is never recorded.
                                      token:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: Authentication token. HTTP sends it as a bearer token in the Authorization header.
                                      ca_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the CA certificates for verifying the server.
                                      cert_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the client certificate.
                                      key_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "PEM file with the key of the client certificate. Defaults to `cert_file`."
                                      insecure:
                                        type: boolean
                                        description: "Do not verify the certificate of the server. Default: false."
                                      http2:
                                        type: boolean
                                        description: "Use HTTP/2 instead of HTTP/1.1; without TLS, with prior knowledge (h2c). Default: false."
                                      follow_redirects:
                                        type: boolean
                                        description: "Follow up to 10 redirects, with the same method and headers, and judge the last response. Another scheme, host or port gets no token, cookie or header with a secret value. Default: false."
                                      body: {minLength: 1, type: string, description: Request body.}
                                      status:
                                        minItems: 1
                                        maxItems: 4096
                                        pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                        minimum: 100
                                        maximum: 599
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "Status codes and ranges that count as success. Default: 200..299."
                                    required: [url]
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: HTTP request to send.
                                  send:
                                    minLength: 1
                                    type: string
                                    description: "Request to send over the client's session or connection."
                                  ok:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates success. Its first group captures the value, if the operation returns one; a `list` and the read of a bank return several, and need `value`. In the read of a set it must then be the element, unless the group has only literal text."
                                  fail:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates a definite failure.
                                  unknown:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates an indeterminate outcome.
                                  none:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates completion with no value, or with a different value than expected. An HTTP status of 500 or more matches only a pattern such as `^HTTP 500`."
                                  value:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line whose first group captures a value, if `ok` does not. The first match counts; all do in a `list`, and in the read of a set or a bank."
                                type: object
                                description: "Reads the value of ${key}."
                              cas:
                                properties:
                                  command:
                                    minLength: 1
                                    type: string
                                    description: Command that performs the operation.
                                  sh:
                                    type: boolean
                                    description: "Run the command with /bin/sh -c. Default: false."
                                  http:
                                    properties:
                                      url: {minLength: 1, type: string, description: Request URL.}
                                      method:
                                        type: string
                                        enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                        description: "HTTP method. Default: GET."
                                      headers:
                                        additionalProperties: {pattern: ".", x-kubernetes-preserve-unknown-fields: true}
                                        maxProperties: 4096
                                        type: object
                                        description: Request headers. A value that is given by reference is never recorded.
                                      token:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: Authentication token. HTTP sends it as a bearer token in the Authorization header.
                                      ca_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the CA certificates for verifying the server.
                                      cert_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the client certificate.
                                      key_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "PEM file with the key of the client certificate. Defaults to `cert_file`."
                                      insecure:
                                        type: boolean
                                        description: "Do not verify the certificate of the server. Default: false."
                                      http2:
                                        type: boolean
                                        description: "Use HTTP/2 instead of HTTP/1.1; without TLS, with prior knowledge (h2c). Default: false."
                                      follow_redirects:
                                        type: boolean
                                        description: "Follow up to 10 redirects, with the same method and headers, and judge the last response. Another scheme, host or port gets no token, cookie or header with a secret value. Default: false."
                                      body: {minLength: 1, type: string, description: Request body.}
                                      status:
                                        minItems: 1
                                        maxItems: 4096
                                        pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                        minimum: 100
                                        maximum: 599
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "Status codes and ranges that count as success. Default: 200..299."
                                    required: [url]
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: HTTP request to send.
                                  send:
                                    minLength: 1
                                    type: string
                                    description: "Request to send over the client's session or connection."
                                  ok:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates success. Its first group captures the value, if the operation returns one; a `list` and the read of a bank return several, and need `value`. In the read of a set it must then be the element, unless the group has only literal text."
                                  fail:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates a definite failure.
                                  unknown:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates an indeterminate outcome.
                                  none:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates completion with no value, or with a different value than expected. An HTTP status of 500 or more matches only a pattern such as `^HTTP 500`."
                                  value:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line whose first group captures a value, if `ok` does not. The first match counts; all do in a `list`, and in the read of a set or a bank."
                                type: object
                                description: "Sets ${key} to ${value} if its value is ${expect}."
                              create:
                                properties:
                                  command:
                                    minLength: 1
                                    type: string
                                    description: Command that performs the operation.
                                  sh:
                                    type: boolean
                                    description: "Run the command with /bin/sh -c. Default: false."
                                  http:
                                    properties:
                                      url: {minLength: 1, type: string, description: Request URL.}
                                      method:
                                        type: string
                                        enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                        description: "HTTP method. Default: GET."
                                      headers:
                                        additionalProperties: {pattern: ".", x-kubernetes-preserve-unknown-fields: true}
                                        maxProperties: 4096
                                        type: object
                                        description: Request headers. A value that is given by reference is never recorded.
                                      token:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: Authentication token. HTTP sends it as a bearer token in the Authorization header.
                                      ca_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the CA certificates for verifying the server.
                                      cert_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the client certificate.
                                      key_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "PEM file with the key of the client certificate. Defaults to `cert_file`."
                                      insecure:
                                        type: boolean
                                        description: "Do not verify the certificate of the server. Default: false."
                                      http2:
                                        type: boolean
                                        description: "Use HTTP/2 instead of HTTP/1.1; without TLS, with prior knowledge (h2c). Default: false."
                                      follow_redirects:
                                        type: boolean
                                        description: "Follow up to 10 redirects, with the same method and headers, and judge the last response. Another scheme, host or port gets no token, cookie or header with a secret value. Default: false."
                                      body: {minLength: 1, type: string, description: Request body.}
                                      status:
                                        minItems: 1
                                        maxItems: 4096
                                        pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                        minimum: 100
                                        maximum: 599
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "Status codes and ranges that count as success. Default: 200..299."
                                    required: [url]
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: HTTP request to send.
                                  send:
                                    minLength: 1
                                    type: string
                                    description: "Request to send over the client's session or connection."
                                  ok:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates success. Its first group captures the value, if the operation returns one; a `list` and the read of a bank return several, and need `value`. In the read of a set it must then be the element, unless the group has only literal text."
                                  fail:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates a definite failure.
                                  unknown:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates an indeterminate outcome.
                                  none:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates completion with no value, or with a different value than expected. An HTTP status of 500 or more matches only a pattern such as `^HTTP 500`."
                                  value:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line whose first group captures a value, if `ok` does not. The first match counts; all do in a `list`, and in the read of a set or a bank."
                                type: object
                                description: "Sets ${key} to ${value} if it does not exist."
                            required: [read, cas]
                            type: object
                            description: "Operations of check cas. If none has ${key}, there is a single register."
                          counter:
                            properties:
                              read:
                                properties:
                                  command:
                                    minLength: 1
                                    type: string
                                    description: Command that performs the operation.
                                  sh:
                                    type: boolean
                                    description: "Run the command with /bin/sh -c. Default: false."
                                  http:
                                    properties:
                                      url: {minLength: 1, type: string, description: Request URL.}
                                      method:
                                        type: string
                                        enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                        description: "HTTP method. Default: GET."
                                      headers:
                                        additionalProperties: {pattern: ".", x-kubernetes-preserve-unknown-fields: true}
                                        maxProperties: 4096
                                        type: object
                                        description: Request headers. A value that is given by reference is never recorded.
                                      token:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: Authentication token. HTTP sends it as a bearer token in the Authorization header.
                                      ca_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the CA certificates for verifying the server.
                                      cert_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the client certificate.
                                      key_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "PEM file with the key of the client certificate. Defaults to `cert_file`."
                                      insecure:
                                        type: boolean
                                        description: "Do not verify the certificate of the server. Default: false."
                                      http2:
                                        type: boolean
                                        description: "Use HTTP/2 instead of HTTP/1.1; without TLS, with prior knowledge (h2c). Default: false."
                                      follow_redirects:
                                        type: boolean
                                        description: "Follow up to 10 redirects, with the same method and headers, and judge the last response. Another scheme, host or port gets no token, cookie or header with a secret value. Default: false."
                                      body: {minLength: 1, type: string, description: Request body.}
                                      status:
                                        minItems: 1
                                        maxItems: 4096
                                        pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                        minimum: 100
                                        maximum: 599
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "Status codes and ranges that count as success. Default: 200..299."
                                    required: [url]
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: HTTP request to send.
                                  send:
                                    minLength: 1
                                    type: string
                                    description: "Request to send over the client's session or connection."
                                  ok:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates success. Its first group captures the value, if the operation returns one; a `list` and the read of a bank return several, and need `value`. In the read of a set it must then be the element, unless the group has only literal text."
                                  fail:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates a definite failure.
                                  unknown:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates an indeterminate outcome.
                                  none:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates completion with no value, or with a different value than expected. An HTTP status of 500 or more matches only a pattern such as `^HTTP 500`."
                                  value:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line whose first group captures a value, if `ok` does not. The first match counts; all do in a `list`, and in the read of a set or a bank."
                                type: object
                                description: Reads the counter.
                              inc:
                                properties:
                                  command:
                                    minLength: 1
                                    type: string
                                    description: Command that performs the operation.
                                  sh:
                                    type: boolean
                                    description: "Run the command with /bin/sh -c. Default: false."
                                  http:
                                    properties:
                                      url: {minLength: 1, type: string, description: Request URL.}
                                      method:
                                        type: string
                                        enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                        description: "HTTP method. Default: GET."
                                      headers:
                                        additionalProperties: {pattern: ".", x-kubernetes-preserve-unknown-fields: true}
                                        maxProperties: 4096
                                        type: object
                                        description: Request headers. A value that is given by reference is never recorded.
                                      token:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: Authentication token. HTTP sends it as a bearer token in the Authorization header.
                                      ca_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the CA certificates for verifying the server.
                                      cert_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the client certificate.
                                      key_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "PEM file with the key of the client certificate. Defaults to `cert_file`."
                                      insecure:
                                        type: boolean
                                        description: "Do not verify the certificate of the server. Default: false."
                                      http2:
                                        type: boolean
                                        description: "Use HTTP/2 instead of HTTP/1.1; without TLS, with prior knowledge (h2c). Default: false."
                                      follow_redirects:
                                        type: boolean
                                        description: "Follow up to 10 redirects, with the same method and headers, and judge the last response. Another scheme, host or port gets no token, cookie or header with a secret value. Default: false."
                                      body: {minLength: 1, type: string, description: Request body.}
                                      status:
                                        minItems: 1
                                        maxItems: 4096
                                        pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                        minimum: 100
                                        maximum: 599
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "Status codes and ranges that count as success. Default: 200..299."
                                    required: [url]
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: HTTP request to send.
                                  send:
                                    minLength: 1
                                    type: string
                                    description: "Request to send over the client's session or connection."
                                  ok:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates success. Its first group captures the value, if the operation returns one; a `list` and the read of a bank return several, and need `value`. In the read of a set it must then be the element, unless the group has only literal text."
                                  fail:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates a definite failure.
                                  unknown:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates an indeterminate outcome.
                                  none:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates completion with no value, or with a different value than expected. An HTTP status of 500 or more matches only a pattern such as `^HTTP 500`."
                                  value:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line whose first group captures a value, if `ok` does not. The first match counts; all do in a `list`, and in the read of a set or a bank."
                                type: object
                                description: "Increments the counter by ${value}, which is 1. A number that `ok` captures must be the new total."
                            required: [read, inc]
                            type: object
                            description: Operations of check counter.
                          queue:
                            properties:
                              push:
                                properties:
                                  command:
                                    minLength: 1
                                    type: string
                                    description: Command that performs the operation.
                                  sh:
                                    type: boolean
                                    description: "Run the command with /bin/sh -c. Default: false."
                                  http:
                                    properties:
                                      url: {minLength: 1, type: string, description: Request URL.}
                                      method:
                                        type: string
                                        enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                        description: "HTTP method. Default: GET."
                                      headers:
                                        additionalProperties: {pattern: ".", x-kubernetes-preserve-unknown-fields: true}
                                        maxProperties: 4096
                                        type: object
                                        description: Request headers. A value that is given by reference is never recorded.
                                      token:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: Authentication token. HTTP sends it as a bearer token in the Authorization header.
                                      ca_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the CA certificates for verifying the server.
                                      cert_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the client certificate.
                                      key_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "PEM file with the key of the client certificate. Defaults to `cert_file`."
                                      insecure:
                                        type: boolean
                                        description: "Do not verify the certificate of the server. Default: false."
                                      http2:
                                        type: boolean
                                        description: "Use HTTP/2 instead of HTTP/1.1; without TLS, with prior knowledge (h2c). Default: false."
                                      follow_redirects:
                                        type: boolean
                                        description: "Follow up to 10 redirects, with the same method and headers, and judge the last response. Another scheme, host or port gets no token, cookie or header with a secret value. Default: false."
                                      body: {minLength: 1, type: string, description: Request body.}
                                      status:
                                        minItems: 1
                                        maxItems: 4096
                                        pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                        minimum: 100
                                        maximum: 599
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "Status codes and ranges that count as success. Default: 200..299."
                                    required: [url]
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: HTTP request to send.
                                  send:
                                    minLength: 1
                                    type: string
                                    description: "Request to send over the client's session or connection."
                                  ok:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates success. Its first group captures the value, if the operation returns one; a `list` and the read of a bank return several, and need `value`. In the read of a set it must then be the element, unless the group has only literal text."
                                  fail:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates a definite failure.
                                  unknown:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates an indeterminate outcome.
                                  none:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates completion with no value, or with a different value than expected. An HTTP status of 500 or more matches only a pattern such as `^HTTP 500`."
                                  value:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line whose first group captures a value, if `ok` does not. The first match counts; all do in a `list`, and in the read of a set or a bank."
                                type: object
                                description: "Enqueues ${value}."
                              pop:
                                properties:
                                  command:
                                    minLength: 1
                                    type: string
                                    description: Command that performs the operation.
                                  sh:
                                    type: boolean
                                    description: "Run the command with /bin/sh -c. Default: false."
                                  http:
                                    properties:
                                      url: {minLength: 1, type: string, description: Request URL.}
                                      method:
                                        type: string
                                        enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                        description: "HTTP method. Default: GET."
                                      headers:
                                        additionalProperties: {pattern: ".", x-kubernetes-preserve-unknown-fields: true}
                                        maxProperties: 4096
                                        type: object
                                        description: Request headers. A value that is given by reference is never recorded.
                                      token:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: Authentication token. HTTP sends it as a bearer token in the Authorization header.
                                      ca_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the CA certificates for verifying the server.
                                      cert_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the client certificate.
                                      key_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "PEM file with the key of the client certificate. Defaults to `cert_file`."
                                      insecure:
                                        type: boolean
                                        description: "Do not verify the certificate of the server. Default: false."
                                      http2:
                                        type: boolean
                                        description: "Use HTTP/2 instead of HTTP/1.1; without TLS, with prior knowledge (h2c). Default: false."
                                      follow_redirects:
                                        type: boolean
                                        description: "Follow up to 10 redirects, with the same method and headers, and judge the last response. Another scheme, host or port gets no token, cookie or header with a secret value. Default: false."
                                      body: {minLength: 1, type: string, description: Request body.}
                                      status:
                                        minItems: 1
                                        maxItems: 4096
                                        pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                        minimum: 100
                                        maximum: 599
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "Status codes and ranges that count as success. Default: 200..299."
                                    required: [url]
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: HTTP request to send.
                                  send:
                                    minLength: 1
                                    type: string
                                    description: "Request to send over the client's session or connection."
                                  ok:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates success. Its first group captures the value, if the operation returns one; a `list` and the read of a bank return several, and need `value`. In the read of a set it must then be the element, unless the group has only literal text."
                                  fail:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates a definite failure.
                                  unknown:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates an indeterminate outcome.
                                  none:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates completion with no value, or with a different value than expected. An HTTP status of 500 or more matches only a pattern such as `^HTTP 500`."
                                  value:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line whose first group captures a value, if `ok` does not. The first match counts; all do in a `list`, and in the read of a set or a bank."
                                type: object
                                description: Dequeues the first value.
                              list:
                                properties:
                                  command:
                                    minLength: 1
                                    type: string
                                    description: Command that performs the operation.
                                  sh:
                                    type: boolean
                                    description: "Run the command with /bin/sh -c. Default: false."
                                  http:
                                    properties:
                                      url: {minLength: 1, type: string, description: Request URL.}
                                      method:
                                        type: string
                                        enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                        description: "HTTP method. Default: GET."
                                      headers:
                                        additionalProperties: {pattern: ".", x-kubernetes-preserve-unknown-fields: true}
                                        maxProperties: 4096
                                        type: object
                                        description: Request headers. A value that is given by reference is never recorded.
                                      token:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: Authentication token. HTTP sends it as a bearer token in the Authorization header.
                                      ca_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the CA certificates for verifying the server.
                                      cert_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the client certificate.
                                      key_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "PEM file with the key of the client certificate. Defaults to `cert_file`."
                                      insecure:
                                        type: boolean
                                        description: "Do not verify the certificate of the server. Default: false."
                                      http2:
                                        type: boolean
                                        description: "Use HTTP/2 instead of HTTP/1.1; without TLS, with prior knowledge (h2c). Default: false."
                                      follow_redirects:
                                        type: boolean
                                        description: "Follow up to 10 redirects, with the same method and headers, and judge the last response. Another scheme, host or port gets no token, cookie or header with a secret value. Default: false."
                                      body: {minLength: 1, type: string, description: Request body.}
                                      status:
                                        minItems: 1
                                        maxItems: 4096
                                        pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                        minimum: 100
                                        maximum: 599
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "Status codes and ranges that count as success. Default: 200..299."
                                    required: [url]
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: HTTP request to send.
                                  send:
                                    minLength: 1
                                    type: string
                                    description: "Request to send over the client's session or connection."
                                  ok:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates success. Its first group captures the value, if the operation returns one; a `list` and the read of a bank return several, and need `value`. In the read of a set it must then be the element, unless the group has only literal text."
                                  fail:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates a definite failure.
                                  unknown:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates an indeterminate outcome.
                                  none:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates completion with no value, or with a different value than expected. An HTTP status of 500 or more matches only a pattern such as `^HTTP 500`."
                                  value:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line whose first group captures a value, if `ok` does not. The first match counts; all do in a `list`, and in the read of a set or a bank."
                                type: object
                                description: "Lists the remaining values at the end of the run. If omitted, the queue is drained with `pop`."
                            required: [push, pop]
                            type: object
                            description: Operations of check queue.
                          lock:
                            properties:
                              acquire:
                                properties:
                                  command:
                                    minLength: 1
                                    type: string
                                    description: Command that performs the operation.
                                  sh:
                                    type: boolean
                                    description: "Run the command with /bin/sh -c. Default: false."
                                  http:
                                    properties:
                                      url: {minLength: 1, type: string, description: Request URL.}
                                      method:
                                        type: string
                                        enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                        description: "HTTP method. Default: GET."
                                      headers:
                                        additionalProperties: {pattern: ".", x-kubernetes-preserve-unknown-fields: true}
                                        maxProperties: 4096
                                        type: object
                                        description: Request headers. A value that is given by reference is never recorded.
                                      token:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: Authentication token. HTTP sends it as a bearer token in the Authorization header.
                                      ca_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the CA certificates for verifying the server.
                                      cert_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the client certificate.
                                      key_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "PEM file with the key of the client certificate. Defaults to `cert_file`."
                                      insecure:
                                        type: boolean
                                        description: "Do not verify the certificate of the server. Default: false."
                                      http2:
                                        type: boolean
                                        description: "Use HTTP/2 instead of HTTP/1.1; without TLS, with prior knowledge (h2c). Default: false."
                                      follow_redirects:
                                        type: boolean
                                        description: "Follow up to 10 redirects, with the same method and headers, and judge the last response. Another scheme, host or port gets no token, cookie or header with a secret value. Default: false."
                                      body: {minLength: 1, type: string, description: Request body.}
                                      status:
                                        minItems: 1
                                        maxItems: 4096
                                        pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                        minimum: 100
                                        maximum: 599
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "Status codes and ranges that count as success. Default: 200..299."
                                    required: [url]
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: HTTP request to send.
                                  send:
                                    minLength: 1
                                    type: string
                                    description: "Request to send over the client's session or connection."
                                  ok:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates success. Its first group captures the value, if the operation returns one; a `list` and the read of a bank return several, and need `value`. In the read of a set it must then be the element, unless the group has only literal text."
                                  fail:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates a definite failure.
                                  unknown:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates an indeterminate outcome.
                                  none:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates completion with no value, or with a different value than expected. An HTTP status of 500 or more matches only a pattern such as `^HTTP 500`."
                                  value:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line whose first group captures a value, if `ok` does not. The first match counts; all do in a `list`, and in the read of a set or a bank."
                                type: object
                                description: "Acquires the lock for ${lease_ms}. The value that it returns, if `value` or a group of `ok` such as ([0-9]+) captures one, is the fencing token."
                              release:
                                properties:
                                  command:
                                    minLength: 1
                                    type: string
                                    description: Command that performs the operation.
                                  sh:
                                    type: boolean
                                    description: "Run the command with /bin/sh -c. Default: false."
                                  http:
                                    properties:
                                      url: {minLength: 1, type: string, description: Request URL.}
                                      method:
                                        type: string
                                        enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                        description: "HTTP method. Default: GET."
                                      headers:
                                        additionalProperties: {pattern: ".", x-kubernetes-preserve-unknown-fields: true}
                                        maxProperties: 4096
                                        type: object
                                        description: Request headers. A value that is given by reference is never recorded.
                                      token:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: Authentication token. HTTP sends it as a bearer token in the Authorization header.
                                      ca_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the CA certificates for verifying the server.
                                      cert_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the client certificate.
                                      key_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "PEM file with the key of the client certificate. Defaults to `cert_file`."
                                      insecure:
                                        type: boolean
                                        description: "Do not verify the certificate of the server. Default: false."
                                      http2:
                                        type: boolean
                                        description: "Use HTTP/2 instead of HTTP/1.1; without TLS, with prior knowledge (h2c). Default: false."
                                      follow_redirects:
                                        type: boolean
                                        description: "Follow up to 10 redirects, with the same method and headers, and judge the last response. Another scheme, host or port gets no token, cookie or header with a secret value. Default: false."
                                      body: {minLength: 1, type: string, description: Request body.}
                                      status:
                                        minItems: 1
                                        maxItems: 4096
                                        pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                        minimum: 100
                                        maximum: 599
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "Status codes and ranges that count as success. Default: 200..299."
                                    required: [url]
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: HTTP request to send.
                                  send:
                                    minLength: 1
                                    type: string
                                    description: "Request to send over the client's session or connection."
                                  ok:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates success. Its first group captures the value, if the operation returns one; a `list` and the read of a bank return several, and need `value`. In the read of a set it must then be the element, unless the group has only literal text."
                                  fail:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates a definite failure.
                                  unknown:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates an indeterminate outcome.
                                  none:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates completion with no value, or with a different value than expected. An HTTP status of 500 or more matches only a pattern such as `^HTTP 500`."
                                  value:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line whose first group captures a value, if `ok` does not. The first match counts; all do in a `list`, and in the read of a set or a bank."
                                type: object
                                description: Releases the lock.
                              renew:
                                properties:
                                  command:
                                    minLength: 1
                                    type: string
                                    description: Command that performs the operation.
                                  sh:
                                    type: boolean
                                    description: "Run the command with /bin/sh -c. Default: false."
                                  http:
                                    properties:
                                      url: {minLength: 1, type: string, description: Request URL.}
                                      method:
                                        type: string
                                        enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                        description: "HTTP method. Default: GET."
                                      headers:
                                        additionalProperties: {pattern: ".", x-kubernetes-preserve-unknown-fields: true}
                                        maxProperties: 4096
                                        type: object
                                        description: Request headers. A value that is given by reference is never recorded.
                                      token:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: Authentication token. HTTP sends it as a bearer token in the Authorization header.
                                      ca_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the CA certificates for verifying the server.
                                      cert_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the client certificate.
                                      key_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "PEM file with the key of the client certificate. Defaults to `cert_file`."
                                      insecure:
                                        type: boolean
                                        description: "Do not verify the certificate of the server. Default: false."
                                      http2:
                                        type: boolean
                                        description: "Use HTTP/2 instead of HTTP/1.1; without TLS, with prior knowledge (h2c). Default: false."
                                      follow_redirects:
                                        type: boolean
                                        description: "Follow up to 10 redirects, with the same method and headers, and judge the last response. Another scheme, host or port gets no token, cookie or header with a secret value. Default: false."
                                      body: {minLength: 1, type: string, description: Request body.}
                                      status:
                                        minItems: 1
                                        maxItems: 4096
                                        pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                        minimum: 100
                                        maximum: 599
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "Status codes and ranges that count as success. Default: 200..299."
                                    required: [url]
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: HTTP request to send.
                                  send:
                                    minLength: 1
                                    type: string
                                    description: "Request to send over the client's session or connection."
                                  ok:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates success. Its first group captures the value, if the operation returns one; a `list` and the read of a bank return several, and need `value`. In the read of a set it must then be the element, unless the group has only literal text."
                                  fail:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates a definite failure.
                                  unknown:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates an indeterminate outcome.
                                  none:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates completion with no value, or with a different value than expected. An HTTP status of 500 or more matches only a pattern such as `^HTTP 500`."
                                  value:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line whose first group captures a value, if `ok` does not. The first match counts; all do in a `list`, and in the read of a set or a bank."
                                type: object
                                description: "Restarts the lease of the acquisition ${value}, for a workload with `hold`. `none` matches if the client no longer holds the lock."
                            required: [acquire, release]
                            type: object
                            description: Operations of check lock.
                          bank:
                            properties:
                              transfer:
                                properties:
                                  command:
                                    minLength: 1
                                    type: string
                                    description: Command that performs the operation.
                                  sh:
                                    type: boolean
                                    description: "Run the command with /bin/sh -c. Default: false."
                                  http:
                                    properties:
                                      url: {minLength: 1, type: string, description: Request URL.}
                                      method:
                                        type: string
                                        enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                        description: "HTTP method. Default: GET."
                                      headers:
                                        additionalProperties: {pattern: ".", x-kubernetes-preserve-unknown-fields: true}
                                        maxProperties: 4096
                                        type: object
                                        description: Request headers. A value that is given by reference is never recorded.
                                      token:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: Authentication token. HTTP sends it as a bearer token in the Authorization header.
                                      ca_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the CA certificates for verifying the server.
                                      cert_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the client certificate.
                                      key_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "PEM file with the key of the client certificate. Defaults to `cert_file`."
                                      insecure:
                                        type: boolean
                                        description: "Do not verify the certificate of the server. Default: false."
                                      http2:
                                        type: boolean
                                        description: "Use HTTP/2 instead of HTTP/1.1; without TLS, with prior knowledge (h2c). Default: false."
                                      follow_redirects:
                                        type: boolean
                                        description: "Follow up to 10 redirects, with the same method and headers, and judge the last response. Another scheme, host or port gets no token, cookie or header with a secret value. Default: false."
                                      body: {minLength: 1, type: string, description: Request body.}
                                      status:
                                        minItems: 1
                                        maxItems: 4096
                                        pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                        minimum: 100
                                        maximum: 599
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "Status codes and ranges that count as success. Default: 200..299."
                                    required: [url]
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: HTTP request to send.
                                  send:
                                    minLength: 1
                                    type: string
                                    description: "Request to send over the client's session or connection."
                                  ok:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates success. Its first group captures the value, if the operation returns one; a `list` and the read of a bank return several, and need `value`. In the read of a set it must then be the element, unless the group has only literal text."
                                  fail:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates a definite failure.
                                  unknown:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates an indeterminate outcome.
                                  none:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates completion with no value, or with a different value than expected. An HTTP status of 500 or more matches only a pattern such as `^HTTP 500`."
                                  value:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line whose first group captures a value, if `ok` does not. The first match counts; all do in a `list`, and in the read of a set or a bank."
                                type: object
                                description: "Moves the amount ${value} from account ${key} to account ${to_key}. `none` matches if the balance is too low, or the transaction is aborted."
                              read:
                                properties:
                                  command:
                                    minLength: 1
                                    type: string
                                    description: Command that performs the operation.
                                  sh:
                                    type: boolean
                                    description: "Run the command with /bin/sh -c. Default: false."
                                  http:
                                    properties:
                                      url: {minLength: 1, type: string, description: Request URL.}
                                      method:
                                        type: string
                                        enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                        description: "HTTP method. Default: GET."
                                      headers:
                                        additionalProperties: {pattern: ".", x-kubernetes-preserve-unknown-fields: true}
                                        maxProperties: 4096
                                        type: object
                                        description: Request headers. A value that is given by reference is never recorded.
                                      token:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: Authentication token. HTTP sends it as a bearer token in the Authorization header.
                                      ca_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the CA certificates for verifying the server.
                                      cert_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: PEM file with the client certificate.
                                      key_file:
                                        pattern: "."
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "PEM file with the key of the client certificate. Defaults to `cert_file`."
                                      insecure:
                                        type: boolean
                                        description: "Do not verify the certificate of the server. Default: false."
                                      http2:
                                        type: boolean
                                        description: "Use HTTP/2 instead of HTTP/1.1; without TLS, with prior knowledge (h2c). Default: false."
                                      follow_redirects:
                                        type: boolean
                                        description: "Follow up to 10 redirects, with the same method and headers, and judge the last response. Another scheme, host or port gets no token, cookie or header with a secret value. Default: false."
                                      body: {minLength: 1, type: string, description: Request body.}
                                      status:
                                        minItems: 1
                                        maxItems: 4096
                                        pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                        minimum: 100
                                        maximum: 599
                                        x-kubernetes-preserve-unknown-fields: true
                                        description: "Status codes and ranges that count as success. Default: 200..299."
                                    required: [url]
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: HTTP request to send.
                                  send:
                                    minLength: 1
                                    type: string
                                    description: "Request to send over the client's session or connection."
                                  ok:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates success. Its first group captures the value, if the operation returns one; a `list` and the read of a bank return several, and need `value`. In the read of a set it must then be the element, unless the group has only literal text."
                                  fail:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates a definite failure.
                                  unknown:
                                    minLength: 1
                                    type: string
                                    description: Regular expression for a response line that indicates an indeterminate outcome.
                                  none:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line that indicates completion with no value, or with a different value than expected. An HTTP status of 500 or more matches only a pattern such as `^HTTP 500`."
                                  value:
                                    minLength: 1
                                    type: string
                                    description: "Regular expression for a response line whose first group captures a value, if `ok` does not. The first match counts; all do in a `list`, and in the read of a set or a bank."
                                type: object
                                description: "Reads the balances of all accounts, or their sum. `setup` or the system itself opens the accounts."
                            required: [transfer, read]
                            type: object
                            description: Operations of check bank.
                          request:
                            properties:
                              command:
                                minLength: 1
                                type: string
                                description: Command that performs the operation.
                              sh:
                                type: boolean
                                description: "Run the command with /bin/sh -c. Default: false."
                              http:
                                properties:
                                  url: {minLength: 1, type: string, description: Request URL.}
                                  method:
                                    type: string
                                    enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                    description: "HTTP method. Default: GET."
                                  headers:
                                    additionalProperties: {pattern: ".", x-kubernetes-preserve-unknown-fields: true}
                                    maxProperties: 4096
                                    type: object
                                    description: Request headers. A value that is given by reference is never recorded.
                                  token:
                                    pattern: "."
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: Authentication token. HTTP sends it as a bearer token in the Authorization header.
                                  ca_file:
                                    pattern: "."
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: PEM file with the CA certificates for verifying the server.
                                  cert_file:
                                    pattern: "."
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: PEM file with the client certificate.
                                  key_file:
                                    pattern: "."
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: "PEM file with the key of the client certificate. Defaults to `cert_file`."
                                  insecure:
                                    type: boolean
                                    description: "Do not verify the certificate of the server. Default: false."
                                  http2:
                                    type: boolean
                                    description: "Use HTTP/2 instead of HTTP/1.1; without TLS, with prior knowledge (h2c). Default: false."
                                  follow_redirects:
                                    type: boolean
                                    description: "Follow up to 10 redirects, with the same method and headers, and judge the last response. Another scheme, host or port gets no token, cookie or header with a secret value. Default: false."
                                  body: {minLength: 1, type: string, description: Request body.}
                                  status:
                                    minItems: 1
                                    maxItems: 4096
                                    pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                    minimum: 100
                                    maximum: 599
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: "Status codes and ranges that count as success. Default: 200..299."
                                required: [url]
                                minLength: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: HTTP request to send.
                              send:
                                minLength: 1
                                type: string
                                description: "Request to send over the client's session or connection."
                              ok:
                                minLength: 1
                                type: string
                                description: "Regular expression for a response line that indicates success. Its first group captures the value, if the operation returns one; a `list` and the read of a bank return several, and need `value`. In the read of a set it must then be the element, unless the group has only literal text."
                              fail:
                                minLength: 1
                                type: string
                                description: Regular expression for a response line that indicates a definite failure.
                              unknown:
                                minLength: 1
                                type: string
                                description: Regular expression for a response line that indicates an indeterminate outcome.
                              none:
                                minLength: 1
                                type: string
                                description: "Regular expression for a response line that indicates completion with no value, or with a different value than expected. An HTTP status of 500 or more matches only a pattern such as `^HTTP 500`."
                              value:
                                minLength: 1
                                type: string
                                description: "Regular expression for a response line whose first group captures a value, if `ok` does not. The first match counts; all do in a `list`, and in the read of a set or a bank."
                            type: object
                            description: "Operation of check none. Without it, that check repeats add, write, inc or push."
                        type: object
                        description: Client operations for one or more checks.
                    required: [name]
                    type: object
                  type: array
                  description: "User-defined systems, with their role probe and their workload operations."
                steps:
                  minItems: 1
                  maxItems: 1000
                  items:
                    properties:
                      name:
                        pattern: "^[A-Za-z0-9][A-Za-z0-9_.-]*$"
                        minLength: 1
                        maxLength: 63
                        type: string
                        description: Name of the step.
                      run:
                        type: string
                        enum: [serial, parallel, wait, check, task]
                        description: "Type of the step. `serial` and `parallel` run their children. `wait` lasts for its duration, and `check` until the probe of the same name passes or fails. `task` is only available in a Workflow."
                      in:
                        minLength: 1
                        type: string
                        description: Parent step. Required for all steps but the first.
                      for:
                        pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                        minimum: 0
                        maximum: 0
                        x-kubernetes-int-or-string: true
                        description: Maximum duration.
                      must_pass:
                        type: boolean
                        description: "For a check: no further step runs if it fails. Default: false."
                      when:
                        minLength: 1
                        type: string
                        description: "For a child of a task: the condition on the task's result under which it runs."
                      template:
                        minLength: 1
                        type: string
                        description: "For a task: its template in the Workflow."
                    required: [name, run]
                    type: object
                  type: array
                  description: "Steps whose timing depends on results. A fault is attached to one with `after: {step: NAME}`."
                faults:
                  minItems: 1
                  maxItems: 1000
                  items:
                    anyOf: [{required: [at]}, {required: [after]}]
                    properties:
                      name:
                        pattern: "^[A-Za-z0-9][A-Za-z0-9_.-]*$"
                        minLength: 1
                        maxLength: 63
                        type: string
                        description: Name shown in reports.
                      except:
                        minItems: 1
                        maxItems: 4096
                        properties:
                          random:
                            minimum: 1
                            maximum: 4096
                            type: integer
                            description: "Number of endpoints to sample with the seed, again for each occurrence of `every`. With `role: follower`, the number of followers."
                          of:
                            minItems: 1
                            maxItems: 4096
                            minLength: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: Endpoints to sample from.
                          role:
                            minLength: 1
                            type: string
                            enum: [leader, holder, follower]
                            description: "Selects the endpoints that have this role when the fault starts. They must be listed in `observe.roles`."
                          resource:
                            minLength: 1
                            type: string
                            description: "With `role`: the resource that the role refers to. Required if several are observed."
                          follow:
                            type: boolean
                            description: "With `role`: move the fault if another endpoint takes over the role while it is active. Default: false."
                        pattern: "^[A-Za-z0-9][A-Za-z0-9_.-]*$"
                        x-kubernetes-preserve-unknown-fields: true
                        description: "Endpoints whose traffic is exempt, in both directions. No random sample has them."
                      from:
                        minItems: 1
                        maxItems: 4096
                        properties:
                          random:
                            minimum: 1
                            maximum: 4096
                            type: integer
                            description: "Number of endpoints to sample with the seed, again for each occurrence of `every`. With `role: follower`, the number of followers."
                          of:
                            minItems: 1
                            maxItems: 4096
                            minLength: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: Endpoints to sample from.
                          role:
                            minLength: 1
                            type: string
                            enum: [leader, holder, follower]
                            description: "Selects the endpoints that have this role when the fault starts. They must be listed in `observe.roles`."
                          resource:
                            minLength: 1
                            type: string
                            description: "With `role`: the resource that the role refers to. Required if several are observed."
                          follow:
                            type: boolean
                            description: "With `role`: move the fault if another endpoint takes over the role while it is active. Default: false."
                        pattern: "^[A-Za-z0-9][A-Za-z0-9_.-]*$"
                        x-kubernetes-preserve-unknown-fields: true
                        description: "Source endpoints. Defaults to any source outside the `to` endpoint."
                      to:
                        minItems: 1
                        maxItems: 4096
                        properties:
                          random:
                            minimum: 1
                            maximum: 4096
                            type: integer
                            description: "Number of endpoints to sample with the seed, again for each occurrence of `every`. With `role: follower`, the number of followers."
                          of:
                            minItems: 1
                            maxItems: 4096
                            minLength: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: Endpoints to sample from.
                          role:
                            minLength: 1
                            type: string
                            enum: [leader, holder, follower]
                            description: "Selects the endpoints that have this role when the fault starts. They must be listed in `observe.roles`."
                          resource:
                            minLength: 1
                            type: string
                            description: "With `role`: the resource that the role refers to. Required if several are observed."
                          follow:
                            type: boolean
                            description: "With `role`: move the fault if another endpoint takes over the role while it is active. Default: false."
                        pattern: "^[A-Za-z0-9][A-Za-z0-9_.-]*$"
                        x-kubernetes-preserve-unknown-fields: true
                        description: "Destination endpoints. Defaults to any destination outside the `from` endpoint."
                      internal:
                        type: boolean
                        description: "With only `from` or only `to`: the fault also applies between the members of that endpoint, such as its pods. Default: false."
                      direction:
                        type: string
                        enum: [to, from, both]
                        description: "Whether the fault applies to packets sent to the `to` endpoints, from them, or both. Default: to."
                      at:
                        pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                        minimum: 0
                        maximum: 0
                        x-kubernetes-int-or-string: true
                        description: "Start time, relative to the start of the run. With `after`, the time from which the event is awaited."
                      after:
                        properties:
                          leader_change:
                            minLength: 1
                            type: string
                            description: "Triggers when the leader of this resource in `observe.roles` changes."
                          writes:
                            minimum: 1
                            maximum: 4294967295
                            type: integer
                            description: Triggers when clients have received responses to this many writes or requests.
                          packets:
                            minimum: 1
                            maximum: 4294967295
                            type: integer
                            description: Triggers when this many packets have passed between the endpoints of the fault. The fault applies from the next packet on.
                          match:
                            properties:
                              proto:
                                pattern: "^(tcp|udp|sctp|icmp|icmpv6|vrrp|[0-9]{1,3})$"
                                minimum: 1
                                maximum: 255
                                x-kubernetes-int-or-string: true
                                description: "Protocol: tcp, udp, sctp, icmp, icmpv6, vrrp or 1 to 255."
                              ports:
                                minItems: 1
                                maxItems: 64
                                pattern: "^[0-9]+(-[0-9]+)?$"
                                minimum: 1
                                maximum: 65535
                                x-kubernetes-preserve-unknown-fields: true
                                description: "Server ports, in either direction."
                              not:
                                properties:
                                  ports:
                                    minItems: 1
                                    maxItems: 64
                                    pattern: "^[0-9]+(-[0-9]+)?$"
                                    minimum: 1
                                    maximum: 65535
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: "Server ports, in either direction."
                                type: object
                                description: Excludes packets on these ports. Packets without ports still match.
                              sports:
                                minItems: 1
                                maxItems: 64
                                pattern: "^[0-9]+(-[0-9]+)?$"
                                minimum: 1
                                maximum: 65535
                                x-kubernetes-preserve-unknown-fields: true
                                description: Source ports.
                              dports:
                                minItems: 1
                                maxItems: 64
                                pattern: "^[0-9]+(-[0-9]+)?$"
                                minimum: 1
                                maximum: 65535
                                x-kubernetes-preserve-unknown-fields: true
                                description: Destination ports.
                              tcp_flags:
                                minItems: 1
                                maxItems: 4096
                                minLength: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: "TCP flags that must be set, or clear if prefixed with `!`: fin, syn, rst, psh, ack, urg."
                              length:
                                pattern: "^[0-9]*(\\.\\.)?[0-9]*$"
                                minimum: 0
                                maximum: 65535
                                x-kubernetes-int-or-string: true
                                description: "Length of the IP packet, as N, N.., ..N or N..M."
                              dscp:
                                pattern: "^([0-9]{1,2}|[eE][fF]|[aA][fF][1-4][1-3]|[cC][sS][0-7])$"
                                minimum: 0
                                maximum: 63
                                x-kubernetes-int-or-string: true
                                description: "DSCP: 0 to 63, ef, af11 to af43, or cs0 to cs7."
                              state:
                                type: string
                                enum: [new, established]
                                description: "TCP state: the initial SYN of a connection (new), or packets without SYN (established)."
                              connections:
                                pattern: "^(existing|[0-9.]+%?)$"
                                minimum: 0
                                maximum: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: "Fraction of connections to match, sampled once per connection, or `existing` for the TCP connections that are open when the fault starts."
                              after:
                                pattern: "^ *[0-9]+(\\.[0-9]+)?([bB]|[kKmMgG]([iI]?[bB]|[bB][iI][tT]))?(\\.\\.[0-9]+(\\.[0-9]+)?([bB]|[kKmMgG]([iI]?[bB]|[bB][iI][tT]))?)? *$"
                                minimum: 1
                                maximum: 1125899906842624
                                x-kubernetes-int-or-string: true
                                description: Matches a TCP connection only after it has sent this many bytes in this direction.
                              http:
                                properties:
                                  method: {minLength: 1, type: string, description: HTTP method.}
                                  path:
                                    minLength: 1
                                    type: string
                                    description: "Path without the query string; `*` matches any string."
                                  header:
                                    minLength: 1
                                    type: string
                                    description: "Header name, optionally with a value; a trailing `*` matches any string."
                                pattern: "^([A-Z]+|([A-Z]+ )?[/*h][^ ?#]*( .+)?)$"
                                x-kubernetes-preserve-unknown-fields: true
                                description: "Matches cleartext HTTP/1.1 requests and their responses. The shorthand is \"GET /api/*\", optionally followed by a header."
                              requests:
                                pattern: "^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$"
                                minimum: 0
                                maximum: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: "Fraction of HTTP requests to match, sampled once per request."
                              sni:
                                minLength: 1
                                type: string
                                description: "Server name (SNI) of TLS connections; `*` matches any string. A connection matches from its ClientHello on, if it was opened after the run started."
                              nth:
                                minimum: 1
                                maximum: 4294967295
                                type: integer
                                description: Selects every Nth matching packet.
                              first:
                                minimum: 1
                                maximum: 4294967295
                                type: integer
                                description: Selects the first N matching packets after the fault starts.
                            type: object
                            description: "With `packets`: count only matching packets."
                          fault:
                            minLength: 1
                            type: string
                            description: Triggers when this fault ends. It must be listed earlier.
                          ends:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "With `fault`: delay after its end."
                          begins:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "With `fault`: delay after its start, instead of its end."
                          step:
                            minLength: 1
                            type: string
                            description: Triggers when this step starts. The fault ends with the step.
                          wait:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: Delay after any other event.
                          within:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "Timeout for the event, measured from `at`. Defaults to the rest of the run."
                        type: object
                        description: "Event that triggers the fault. Events before `at` are ignored."
                      for:
                        pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                        minimum: 0
                        maximum: 0
                        x-kubernetes-int-or-string: true
                        description: Duration. Defaults to the rest of the run.
                      every:
                        pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                        minimum: 0
                        maximum: 0
                        x-kubernetes-int-or-string: true
                        description: "Repeats the fault with this period, measured from start to start."
                      times:
                        minimum: 1
                        maximum: 100000
                        type: integer
                        description: "Number of occurrences. By default, the fault repeats until the run ends."
                      flap:
                        properties:
                          down:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h))(\\.\\.(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)))? *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "Duration of each active period, or a range to sample it from."
                          up:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h))(\\.\\.(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)))? *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "Duration of each inactive period, or a range to sample it from."
                        required: [down, up]
                        type: object
                        description: Switches the fault on and off at random intervals.
                      match:
                        properties:
                          proto:
                            pattern: "^(tcp|udp|sctp|icmp|icmpv6|vrrp|[0-9]{1,3})$"
                            minimum: 1
                            maximum: 255
                            x-kubernetes-int-or-string: true
                            description: "Protocol: tcp, udp, sctp, icmp, icmpv6, vrrp or 1 to 255."
                          ports:
                            minItems: 1
                            maxItems: 64
                            pattern: "^[0-9]+(-[0-9]+)?$"
                            minimum: 1
                            maximum: 65535
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Server ports, in either direction."
                          not:
                            properties:
                              ports:
                                minItems: 1
                                maxItems: 64
                                pattern: "^[0-9]+(-[0-9]+)?$"
                                minimum: 1
                                maximum: 65535
                                x-kubernetes-preserve-unknown-fields: true
                                description: "Server ports, in either direction."
                            type: object
                            description: Excludes packets on these ports. Packets without ports still match.
                          sports:
                            minItems: 1
                            maxItems: 64
                            pattern: "^[0-9]+(-[0-9]+)?$"
                            minimum: 1
                            maximum: 65535
                            x-kubernetes-preserve-unknown-fields: true
                            description: Source ports.
                          dports:
                            minItems: 1
                            maxItems: 64
                            pattern: "^[0-9]+(-[0-9]+)?$"
                            minimum: 1
                            maximum: 65535
                            x-kubernetes-preserve-unknown-fields: true
                            description: Destination ports.
                          tcp_flags:
                            minItems: 1
                            maxItems: 4096
                            minLength: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: "TCP flags that must be set, or clear if prefixed with `!`: fin, syn, rst, psh, ack, urg."
                          length:
                            pattern: "^[0-9]*(\\.\\.)?[0-9]*$"
                            minimum: 0
                            maximum: 65535
                            x-kubernetes-int-or-string: true
                            description: "Length of the IP packet, as N, N.., ..N or N..M."
                          dscp:
                            pattern: "^([0-9]{1,2}|[eE][fF]|[aA][fF][1-4][1-3]|[cC][sS][0-7])$"
                            minimum: 0
                            maximum: 63
                            x-kubernetes-int-or-string: true
                            description: "DSCP: 0 to 63, ef, af11 to af43, or cs0 to cs7."
                          state:
                            type: string
                            enum: [new, established]
                            description: "TCP state: the initial SYN of a connection (new), or packets without SYN (established)."
                          connections:
                            pattern: "^(existing|[0-9.]+%?)$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Fraction of connections to match, sampled once per connection, or `existing` for the TCP connections that are open when the fault starts."
                          after:
                            pattern: "^ *[0-9]+(\\.[0-9]+)?([bB]|[kKmMgG]([iI]?[bB]|[bB][iI][tT]))?(\\.\\.[0-9]+(\\.[0-9]+)?([bB]|[kKmMgG]([iI]?[bB]|[bB][iI][tT]))?)? *$"
                            minimum: 1
                            maximum: 1125899906842624
                            x-kubernetes-int-or-string: true
                            description: Matches a TCP connection only after it has sent this many bytes in this direction.
                          http:
                            properties:
                              method: {minLength: 1, type: string, description: HTTP method.}
                              path:
                                minLength: 1
                                type: string
                                description: "Path without the query string; `*` matches any string."
                              header:
                                minLength: 1
                                type: string
                                description: "Header name, optionally with a value; a trailing `*` matches any string."
                            pattern: "^([A-Z]+|([A-Z]+ )?[/*h][^ ?#]*( .+)?)$"
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Matches cleartext HTTP/1.1 requests and their responses. The shorthand is \"GET /api/*\", optionally followed by a header."
                          requests:
                            pattern: "^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Fraction of HTTP requests to match, sampled once per request."
                          sni:
                            minLength: 1
                            type: string
                            description: "Server name (SNI) of TLS connections; `*` matches any string. A connection matches from its ClientHello on, if it was opened after the run started."
                          nth:
                            minimum: 1
                            maximum: 4294967295
                            type: integer
                            description: Selects every Nth matching packet.
                          first:
                            minimum: 1
                            maximum: 4294967295
                            type: integer
                            description: Selects the first N matching packets after the fault starts.
                        type: object
                        description: "Packet filter. By default, the fault applies to all packets."
                      only_if:
                        properties:
                          endpoint:
                            minLength: 1
                            type: string
                            description: Endpoint that must have the role.
                          role:
                            type: string
                            enum: [leader, holder, follower]
                            description: Required role.
                          resource:
                            minLength: 1
                            type: string
                            description: "Resource in `observe.roles` that the role refers to."
                          follow:
                            type: boolean
                            description: "During its window, the fault is active whenever the endpoint has the role. Default: false."
                          or_last:
                            type: boolean
                            description: "While the resource has no leader, the endpoint keeps the role that it had under the last one. Default: false."
                        required: [endpoint, role, resource]
                        type: object
                        description: Starts the fault only if an endpoint has a role at that time.
                      ramp:
                        pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                        minimum: 0
                        maximum: 0
                        x-kubernetes-int-or-string: true
                        description: "Time over which values written as A..B change from A to B. Defaults to `for`."
                      partition:
                        properties:
                          isolate:
                            minItems: 1
                            maxItems: 4096
                            properties:
                              random:
                                minimum: 1
                                maximum: 4096
                                type: integer
                                description: "Number of endpoints to sample with the seed, again for each occurrence of `every`. With `role: follower`, the number of followers."
                              of:
                                minItems: 1
                                maxItems: 4096
                                minLength: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: Endpoints to sample from.
                              role:
                                minLength: 1
                                type: string
                                enum: [leader, holder, follower]
                                description: "Selects the endpoints that have this role when the fault starts. They must be listed in `observe.roles`."
                              resource:
                                minLength: 1
                                type: string
                                description: "With `role`: the resource that the role refers to. Required if several are observed."
                              follow:
                                type: boolean
                                description: "With `role`: move the fault if another endpoint takes over the role while it is active. Default: false."
                            pattern: "^[A-Za-z0-9][A-Za-z0-9_.-]*$"
                            x-kubernetes-preserve-unknown-fields: true
                            description: Isolates these endpoints from all other peers. Their members still reach each other.
                          halves:
                            minItems: 2
                            maxItems: 2
                            items:
                              minItems: 1
                              maxItems: 4096
                              properties:
                                random:
                                  minimum: 1
                                  maximum: 4096
                                  type: integer
                                  description: "Number of endpoints to sample with the seed, again for each occurrence of `every`. With `role: follower`, the number of followers."
                                of:
                                  minItems: 1
                                  maxItems: 4096
                                  minLength: 1
                                  x-kubernetes-preserve-unknown-fields: true
                                  description: Endpoints to sample from.
                                role:
                                  minLength: 1
                                  type: string
                                  enum: [leader, holder, follower]
                                  description: "Selects the endpoints that have this role when the fault starts. They must be listed in `observe.roles`."
                                resource:
                                  minLength: 1
                                  type: string
                                  description: "With `role`: the resource that the role refers to. Required if several are observed."
                                follow:
                                  type: boolean
                                  description: "With `role`: move the fault if another endpoint takes over the role while it is active. Default: false."
                              pattern: "^[A-Za-z0-9][A-Za-z0-9_.-]*$"
                              x-kubernetes-preserve-unknown-fields: true
                            type: array
                            description: Two sets that cannot reach each other.
                          groups:
                            minItems: 2
                            maxItems: 4096
                            items:
                              minItems: 1
                              maxItems: 4096
                              properties:
                                random:
                                  minimum: 1
                                  maximum: 4096
                                  type: integer
                                  description: "Number of endpoints to sample with the seed, again for each occurrence of `every`. With `role: follower`, the number of followers."
                                of:
                                  minItems: 1
                                  maxItems: 4096
                                  minLength: 1
                                  x-kubernetes-preserve-unknown-fields: true
                                  description: Endpoints to sample from.
                                role:
                                  minLength: 1
                                  type: string
                                  enum: [leader, holder, follower]
                                  description: "Selects the endpoints that have this role when the fault starts. They must be listed in `observe.roles`."
                                resource:
                                  minLength: 1
                                  type: string
                                  description: "With `role`: the resource that the role refers to. Required if several are observed."
                                follow:
                                  type: boolean
                                  description: "With `role`: move the fault if another endpoint takes over the role while it is active. Default: false."
                              pattern: "^[A-Za-z0-9][A-Za-z0-9_.-]*$"
                              x-kubernetes-preserve-unknown-fields: true
                            type: array
                            description: Sets that cannot reach each other.
                          bridge:
                            minItems: 1
                            maxItems: 4096
                            properties:
                              random:
                                minimum: 1
                                maximum: 4096
                                type: integer
                                description: "Number of endpoints to sample with the seed, again for each occurrence of `every`. With `role: follower`, the number of followers."
                              of:
                                minItems: 1
                                maxItems: 4096
                                minLength: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: Endpoints to sample from.
                              role:
                                minLength: 1
                                type: string
                                enum: [leader, holder, follower]
                                description: "Selects the endpoints that have this role when the fault starts. They must be listed in `observe.roles`."
                              resource:
                                minLength: 1
                                type: string
                                description: "With `role`: the resource that the role refers to. Required if several are observed."
                              follow:
                                type: boolean
                                description: "With `role`: move the fault if another endpoint takes over the role while it is active. Default: false."
                            pattern: "^[A-Za-z0-9][A-Za-z0-9_.-]*$"
                            x-kubernetes-preserve-unknown-fields: true
                            description: "These endpoints reach all others, which are split into two halves that cannot reach each other."
                          majorities_ring:
                            minItems: 1
                            maxItems: 4096
                            properties:
                              random:
                                minimum: 1
                                maximum: 4096
                                type: integer
                                description: "Number of endpoints to sample with the seed, again for each occurrence of `every`. With `role: follower`, the number of followers."
                              of:
                                minItems: 1
                                maxItems: 4096
                                minLength: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: Endpoints to sample from.
                              role:
                                minLength: 1
                                type: string
                                enum: [leader, holder, follower]
                                description: "Selects the endpoints that have this role when the fault starts. They must be listed in `observe.roles`."
                              resource:
                                minLength: 1
                                type: string
                                description: "With `role`: the resource that the role refers to. Required if several are observed."
                              follow:
                                type: boolean
                                description: "With `role`: move the fault if another endpoint takes over the role while it is active. Default: false."
                            pattern: "^[A-Za-z0-9][A-Za-z0-9_.-]*$"
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Each of these endpoints reaches a majority, but no two reach the same majority."
                          simplex:
                            properties:
                              from:
                                minItems: 1
                                maxItems: 4096
                                properties:
                                  random:
                                    minimum: 1
                                    maximum: 4096
                                    type: integer
                                    description: "Number of endpoints to sample with the seed, again for each occurrence of `every`. With `role: follower`, the number of followers."
                                  of:
                                    minItems: 1
                                    maxItems: 4096
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: Endpoints to sample from.
                                  role:
                                    minLength: 1
                                    type: string
                                    enum: [leader, holder, follower]
                                    description: "Selects the endpoints that have this role when the fault starts. They must be listed in `observe.roles`."
                                  resource:
                                    minLength: 1
                                    type: string
                                    description: "With `role`: the resource that the role refers to. Required if several are observed."
                                  follow:
                                    type: boolean
                                    description: "With `role`: move the fault if another endpoint takes over the role while it is active. Default: false."
                                pattern: "^[A-Za-z0-9][A-Za-z0-9_.-]*$"
                                x-kubernetes-preserve-unknown-fields: true
                                description: Endpoints whose packets are dropped.
                              to:
                                minItems: 1
                                maxItems: 4096
                                properties:
                                  random:
                                    minimum: 1
                                    maximum: 4096
                                    type: integer
                                    description: "Number of endpoints to sample with the seed, again for each occurrence of `every`. With `role: follower`, the number of followers."
                                  of:
                                    minItems: 1
                                    maxItems: 4096
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: Endpoints to sample from.
                                  role:
                                    minLength: 1
                                    type: string
                                    enum: [leader, holder, follower]
                                    description: "Selects the endpoints that have this role when the fault starts. They must be listed in `observe.roles`."
                                  resource:
                                    minLength: 1
                                    type: string
                                    description: "With `role`: the resource that the role refers to. Required if several are observed."
                                  follow:
                                    type: boolean
                                    description: "With `role`: move the fault if another endpoint takes over the role while it is active. Default: false."
                                pattern: "^[A-Za-z0-9][A-Za-z0-9_.-]*$"
                                x-kubernetes-preserve-unknown-fields: true
                                description: Destinations of the dropped packets.
                            required: [from, to]
                            type: object
                            description: "One-way partition: the reverse direction stays open."
                          of:
                            minItems: 1
                            maxItems: 4096
                            properties:
                              random:
                                minimum: 1
                                maximum: 4096
                                type: integer
                                description: "Number of endpoints to sample with the seed, again for each occurrence of `every`. With `role: follower`, the number of followers."
                              of:
                                minItems: 1
                                maxItems: 4096
                                minLength: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: Endpoints to sample from.
                              role:
                                minLength: 1
                                type: string
                                enum: [leader, holder, follower]
                                description: "Selects the endpoints that have this role when the fault starts. They must be listed in `observe.roles`."
                              resource:
                                minLength: 1
                                type: string
                                description: "With `role`: the resource that the role refers to. Required if several are observed."
                              follow:
                                type: boolean
                                description: "With `role`: move the fault if another endpoint takes over the role while it is active. Default: false."
                            pattern: "^[A-Za-z0-9][A-Za-z0-9_.-]*$"
                            x-kubernetes-preserve-unknown-fields: true
                            description: "With `bridge`: the endpoints to split into halves."
                          l2:
                            type: boolean
                            description: "Also drop ARP and neighbour discovery, like an unplugged cable. Default: false."
                        type: object
                        description: Partitions the network between endpoints.
                      duplicate:
                        properties:
                          probability:
                            pattern: "^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: Probability that a packet is duplicated.
                          correlation:
                            pattern: "^ *[0-9]+(\\.[0-9]+)?%? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Correlation with the previous packet. Default: 0%."
                        required: [probability]
                        pattern: "^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$"
                        minimum: 0
                        maximum: 1
                        x-kubernetes-preserve-unknown-fields: true
                        description: Duplicates packets.
                      reset:
                        properties:
                          probability:
                            pattern: "^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Probability that a TCP connection is reset. Default: 100%."
                          ends:
                            type: string
                            enum: [both, sender, receiver]
                            description: "Which ends of the connection receive the RST. Default: both."
                          per:
                            type: string
                            enum: [connection, packet]
                            description: "Whether the probability applies per connection or per packet. Default: connection."
                        pattern: "^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$"
                        minimum: 0
                        maximum: 1
                        x-kubernetes-preserve-unknown-fields: true
                        description: Resets TCP connections with an RST.
                      reject:
                        properties:
                          probability:
                            pattern: "^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Probability that a packet is rejected. Default: 100%."
                          with:
                            type: string
                            enum: [port, host, net, prohibited]
                            description: "Code of the ICMP destination unreachable error. Default: port."
                        pattern: "^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$"
                        minimum: 0
                        maximum: 1
                        x-kubernetes-preserve-unknown-fields: true
                        description: Drops packets and responds with an ICMP error.
                      mtu:
                        properties:
                          size:
                            pattern: "^ *[0-9]+(\\.[0-9]+)?([bB]|[kKmMgG]([iI]?[bB]|[bB][iI][tT]))?(\\.\\.[0-9]+(\\.[0-9]+)?([bB]|[kKmMgG]([iI]?[bB]|[bB][iI][tT]))?)? *$"
                            minimum: 68
                            maximum: 65535
                            x-kubernetes-int-or-string: true
                            description: Maximum length of an IP packet.
                          icmp:
                            type: boolean
                            description: "Send ICMP \"fragmentation needed\" or \"packet too big\". Otherwise oversized packets are dropped silently (a PMTU black hole). Default: false."
                        required: [size]
                        pattern: "^ *[0-9]+(\\.[0-9]+)?([bB]|[kKmMgG]([iI]?[bB]|[bB][iI][tT]))?(\\.\\.[0-9]+(\\.[0-9]+)?([bB]|[kKmMgG]([iI]?[bB]|[bB][iI][tT]))?)? *$"
                        minimum: 68
                        maximum: 65535
                        x-kubernetes-preserve-unknown-fields: true
                        description: Drops packets that exceed an MTU.
                      loss:
                        properties:
                          probability:
                            pattern: "^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: Probability that a packet is dropped.
                          correlation:
                            pattern: "^ *[0-9]+(\\.[0-9]+)?%? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Correlation with the previous packet. Default: 0%."
                          burst:
                            pattern: "^ *[0-9]+(\\.[0-9]+)?(\\.\\.[0-9]+(\\.[0-9]+)?)? *$"
                            minimum: 1
                            maximum: 1000000
                            x-kubernetes-preserve-unknown-fields: true
                            description: Mean length of a loss burst.
                          gemodel:
                            properties:
                              p:
                                pattern: "^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$"
                                minimum: 0
                                maximum: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: Per-packet transition probability from the good state to the bad state.
                              r:
                                pattern: "^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$"
                                minimum: 0
                                maximum: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: Per-packet transition probability from the bad state to the good state.
                              h:
                                pattern: "^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$"
                                minimum: 0
                                maximum: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: "Delivery probability in the bad state. Default: 0%."
                              k:
                                pattern: "^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$"
                                minimum: 0
                                maximum: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: "Delivery probability in the good state. Default: 100%."
                            required: [p, r]
                            type: object
                            description: "Gilbert-Elliott loss model, with a good and a bad state."
                          p:
                            pattern: "^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: The same as gemodel.p.
                          r:
                            pattern: "^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: The same as gemodel.r.
                          h:
                            pattern: "^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: The same as gemodel.h.
                          k:
                            pattern: "^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: The same as gemodel.k.
                          state:
                            properties:
                              p13:
                                pattern: "^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$"
                                minimum: 0
                                maximum: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: "Transition probability from state 1 (good reception) to state 3 (burst loss)."
                              p31:
                                pattern: "^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$"
                                minimum: 0
                                maximum: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: "Transition probability from state 3 (burst loss) to state 1 (good reception)."
                              p32:
                                pattern: "^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$"
                                minimum: 0
                                maximum: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: "Transition probability from state 3 (burst loss) to state 2 (reception within a burst). Default: 0%."
                              p23:
                                pattern: "^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$"
                                minimum: 0
                                maximum: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: "Transition probability from state 2 (reception within a burst) to state 3 (burst loss). Default: 100%."
                              p14:
                                pattern: "^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$"
                                minimum: 0
                                maximum: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: "Transition probability from state 1 (good reception) to state 4 (isolated loss). Default: 0%."
                            required: [p13, p31]
                            type: object
                            description: "Four-state Markov loss model, as in netem."
                          every:
                            minimum: 1
                            maximum: 4294967295
                            type: integer
                            description: Drops every Nth packet from one endpoint to another.
                          first:
                            minimum: 1
                            maximum: 4294967295
                            type: integer
                            description: Drops the first N packets of an edge after the fault starts.
                        pattern: "^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$"
                        minimum: 0
                        maximum: 1
                        x-kubernetes-preserve-unknown-fields: true
                        description: Drops packets.
                      corrupt:
                        properties:
                          probability:
                            pattern: "^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: Probability that a bit of a packet is flipped.
                          correlation:
                            pattern: "^ *[0-9]+(\\.[0-9]+)?%? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Correlation with the previous packet. Default: 0%."
                          kind:
                            type: string
                            enum: [detected, silent]
                            description: "Whether the checksum is left invalid (detected) or is fixed, so that the application receives the data (silent). Default: detected."
                        required: [probability]
                        pattern: "^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$"
                        minimum: 0
                        maximum: 1
                        x-kubernetes-preserve-unknown-fields: true
                        description: Flips a bit in packets.
                      ecn:
                        properties:
                          probability:
                            pattern: "^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Probability that an ECN-capable packet is marked. Default: 100%."
                        pattern: "^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$"
                        minimum: 0
                        maximum: 1
                        x-kubernetes-preserve-unknown-fields: true
                        description: "Marks ECN-capable packets with CE, as a congested router does."
                      ttl:
                        properties:
                          hops:
                            pattern: "^ *[0-9]+(\\.[0-9]+)?(\\.\\.[0-9]+(\\.[0-9]+)?)? *$"
                            minimum: 1
                            maximum: 255
                            x-kubernetes-preserve-unknown-fields: true
                            description: New TTL or hop limit.
                        required: [hops]
                        pattern: "^ *[0-9]+(\\.[0-9]+)?(\\.\\.[0-9]+(\\.[0-9]+)?)? *$"
                        minimum: 1
                        maximum: 255
                        x-kubernetes-preserve-unknown-fields: true
                        description: Rewrites the IPv4 TTL or IPv6 hop limit.
                      rate:
                        properties:
                          bandwidth:
                            pattern: "^ *[0-9]+(\\.[0-9]+)?([kKmMgGtT][iI]?)?([bB][iI][tT]|[bB][pP][sS])(\\.\\.[0-9]+(\\.[0-9]+)?([kKmMgGtT][iI]?)?([bB][iI][tT]|[bB][pP][sS]))? *$"
                            type: string
                            description: Bandwidth limit.
                          burst:
                            pattern: "^ *[0-9]+(\\.[0-9]+)?([bB]|[kKmMgG]([iI]?[bB]|[bB][iI][tT]))?(\\.\\.[0-9]+(\\.[0-9]+)?([bB]|[kKmMgG]([iI]?[bB]|[bB][iI][tT]))?)? *$"
                            minimum: 1
                            maximum: 1099511627776
                            x-kubernetes-int-or-string: true
                            description: "Size of the token bucket: the data that may be sent at once after an idle period. Default: 0."
                          queue:
                            pattern: "^ *[0-9]+(\\.[0-9]+)?[a-zA-Z]* *$"
                            minimum: 0
                            x-kubernetes-int-or-string: true
                            description: "Queue limit, in bytes or as the maximum queueing delay. Default: 1s."
                          per:
                            type: string
                            enum: [pair, sender]
                            description: "What has this bandwidth: each pair of a sender and a receiver, like a link, or each sender, like its network device. Senders and receivers are endpoints, whose members share it. Default: pair."
                        required: [bandwidth]
                        pattern: "^ *[0-9]+(\\.[0-9]+)?([kKmMgGtT][iI]?)?([bB][iI][tT]|[bB][pP][sS])(\\.\\.[0-9]+(\\.[0-9]+)?([kKmMgGtT][iI]?)?([bB][iI][tT]|[bB][pP][sS]))? *$"
                        x-kubernetes-preserve-unknown-fields: true
                        description: "Limits the bandwidth, and queues excess packets."
                      reorder:
                        properties:
                          probability:
                            pattern: "^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Probability that a packet is sent immediately, ahead of the delayed ones."
                          correlation:
                            pattern: "^ *[0-9]+(\\.[0-9]+)?%? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Correlation with the previous packet. Default: 0%."
                          gap:
                            minimum: 1
                            maximum: 4294967295
                            type: integer
                            description: "At most one in N packets is reordered. Default: 1."
                        required: [probability]
                        pattern: "^ *[0-9]+(\\.[0-9]+)?%?(\\.\\.[0-9]+(\\.[0-9]+)?%?)? *$"
                        minimum: 0
                        maximum: 1
                        x-kubernetes-preserve-unknown-fields: true
                        description: Reorders packets by exempting some from the delay.
                      delay:
                        properties:
                          latency:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h))(\\.\\.(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)))? *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: Delay added to each packet.
                          jitter:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h))(\\.\\.(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)))? *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "Variation of the delay. Default: 0s."
                          correlation:
                            pattern: "^ *[0-9]+(\\.[0-9]+)?%? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Correlation with the previous packet. Default: 0%."
                          distribution:
                            type: string
                            enum: [uniform, normal, pareto, paretonormal, table]
                            description: "Distribution of the jitter. Default: uniform."
                          table:
                            minLength: 1
                            type: string
                            description: "Distribution table in netem's .dist format."
                          order:
                            type: string
                            enum: [free, keep]
                            description: "Whether jitter may reorder packets (free) or not (keep). Default: free."
                          matrix:
                            additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                            maxProperties: 4096
                            type: object
                            description: "Latency for each pair of endpoints, instead of `latency`, `from` and `to`. If only one direction is given, it applies to both. A latency from an endpoint to itself applies between its members."
                        pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h))(\\.\\.(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)))? *$"
                        minimum: 0
                        maximum: 0
                        x-kubernetes-preserve-unknown-fields: true
                        description: Delays packets.
                      dns:
                        properties:
                          name:
                            minLength: 1
                            type: string
                            description: "Query name; `*` matches any string. With search domains, `db` is first queried as db.example.org. DNS over TLS or HTTPS is not matched."
                          answer:
                            pattern: "^(timeout|nxdomain|servfail|refused|[0-9a-fA-F.:]+)$"
                            minLength: 1
                            type: string
                            description: "Response that replaces the server's: none (timeout), an error code, or an address."
                          delay:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "Delay of the response. Without `answer`, the query is delayed."
                        required: [name]
                        minLength: 1
                        x-kubernetes-preserve-unknown-fields: true
                        description: "Forges, delays or drops the responses to matching DNS queries. Other fault types that are combined with it apply only to these queries."
                      pause:
                        properties:
                          process:
                            minLength: 1
                            maxLength: 255
                            type: string
                            description: Restricts the fault to processes with this name.
                          container:
                            minLength: 1
                            maxLength: 63
                            type: string
                            description: Restricts the fault to this container of a pod.
                        minLength: 1
                        maxLength: 255
                        x-kubernetes-preserve-unknown-fields: true
                        description: "Pauses processes. They resume when the fault ends, even if chaos is killed. A process that is being debugged cannot be paused."
                      kill:
                        properties:
                          process:
                            minLength: 1
                            maxLength: 255
                            type: string
                            description: Restricts the fault to processes with this name.
                          container:
                            minLength: 1
                            maxLength: 63
                            type: string
                            description: Restricts the fault to this container of a pod.
                          delete:
                            type: boolean
                            description: "In a cluster: delete the pods, as `kubectl delete pod` does. Their controllers recreate them. Default: false."
                          grace:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "With `delete`: the termination grace period. Default: 0s."
                        minLength: 1
                        maxLength: 255
                        x-kubernetes-preserve-unknown-fields: true
                        description: "Kills processes with SIGKILL. At the end of `for`, a lab node is restarted with its directory and data; without `for`, it stays down, also for the final reads. chaos does not restart any other process."
                      restart:
                        properties:
                          process:
                            minLength: 1
                            maxLength: 255
                            type: string
                            description: Restricts the fault to processes with this name.
                          container:
                            minLength: 1
                            maxLength: 63
                            type: string
                            description: Restricts the fault to this container of a pod.
                        minLength: 1
                        maxLength: 255
                        x-kubernetes-preserve-unknown-fields: true
                        description: "Stops a lab node with SIGTERM, and with SIGKILL 1s later, and restarts it when the fault ends. `for` defaults to 1s."
                      clock:
                        properties:
                          ahead:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: Offset by which the clock is stepped forward.
                          behind:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: Offset by which the clock is stepped back.
                          fast:
                            pattern: "^ *[0-9]+(\\.[0-9]+)?%? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: Drift by which the clock runs fast.
                          slow:
                            pattern: "^ *[0-9]+(\\.[0-9]+)?%? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: Drift by which the clock runs slow.
                        pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                        minimum: 0
                        maximum: 0
                        x-kubernetes-preserve-unknown-fields: true
                        description: "Steps or skews the wall clock of a lab node, and restores it at the end. Go programs and statically linked programs keep the host's clock."
                      disk:
                        anyOf: [{required: [state]}, {required: [latency]}]
                        properties:
                          state:
                            type: string
                            enum: [full, errors]
                            description: "Failure mode. `full`: there is no free space. `errors`: nothing can be persisted, and fsync() fails with EIO."
                          latency:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "Instead of `state`: each fsync() or similar call takes this much longer, or until the fault ends."
                        pattern: "^(full|errors)$"
                        x-kubernetes-preserve-unknown-fields: true
                        description: "Fills, fails or slows the disk of a lab node until the fault ends. `full` requires `disk: SIZE` on the node."
                      command:
                        minLength: 1
                        x-kubernetes-preserve-unknown-fields: true
                        description: "An operator's action: runs a program in the network namespace of each instance of `to`, on the machine of that instance. The fault ends when it exits; `for` is its timeout, by default 30s. Unless it exits with 0, the run cannot pass. Not available in a cluster."
                    type: object
                  type: array
                  description: "Faults to inject, and their schedule."
                observe:
                  properties:
                    capture:
                      properties:
                        snaplen:
                          minimum: 64
                          maximum: 2048
                          type: integer
                          description: "Maximum length captured per packet. Default: 256."
                        max:
                          pattern: "^ *[0-9]+(\\.[0-9]+)?([bB]|[kKmMgG]([iI]?[bB]|[bB][iI][tT]))?(\\.\\.[0-9]+(\\.[0-9]+)?([bB]|[kKmMgG]([iI]?[bB]|[bB][iI][tT]))?)? *$"
                          minimum: 65536
                          maximum: 4294967296
                          x-kubernetes-int-or-string: true
                          description: "Maximum size of the capture file. Default: 64mb."
                        endpoints:
                          minItems: 1
                          maxItems: 4096
                          minLength: 1
                          x-kubernetes-preserve-unknown-fields: true
                          description: Endpoints at which to capture. Defaults to all endpoints of the faults.
                      type: object
                      description: "Captures packets to capture.pcapng, annotated with the faults applied to them."
                    logs:
                      type: boolean
                      description: "Records the logs of lab nodes and of the selected processes, units, containers and pods, for the report. In a cluster, the namespace of the pods must allow it. Default: true."
                    traffic:
                      properties:
                        bin:
                          pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                          minimum: 0
                          maximum: 0
                          x-kubernetes-int-or-string: true
                          description: "Width of the time bins. Default: 100ms."
                      type: object
                      description: Packet and byte counts per service.
                    roles:
                      minItems: 1
                      maxItems: 4096
                      items:
                        properties:
                          resource:
                            minLength: 1
                            type: string
                            description: "Name of the resource, which must have at most one leader."
                          system:
                            minLength: 1
                            type: string
                            description: "System to probe: a name in `systems`, or one that `chaos help system` lists."
                          endpoints:
                            minItems: 1
                            maxItems: 4096
                            minLength: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: Endpoints to probe.
                          port:
                            minimum: 1
                            maximum: 65535
                            type: integer
                            description: "Server port. Defaults to the system's standard port, or if clients use that too, to the port of an endpoint such as `db:6380`."
                          master_name:
                            minLength: 1
                            type: string
                            description: "With sentinel: the name of the master. Default: mymaster."
                          vip:
                            minLength: 1
                            type: string
                            description: "With vrrp: the virtual address."
                          url:
                            minLength: 1
                            type: string
                            description: "URL to probe, instead of the node's address and port."
                          tls:
                            type: boolean
                            description: "Connect with TLS, if no URL says so. `ca_file`, `cert_file` and `insecure` imply it."
                          ca_file:
                            pattern: "."
                            x-kubernetes-preserve-unknown-fields: true
                            description: PEM file with the CA certificates for verifying the server.
                          cert_file:
                            pattern: "."
                            x-kubernetes-preserve-unknown-fields: true
                            description: PEM file with the client certificate.
                          key_file:
                            pattern: "."
                            x-kubernetes-preserve-unknown-fields: true
                            description: "PEM file with the key of the client certificate. Defaults to `cert_file`."
                          insecure:
                            type: boolean
                            description: "Do not verify the certificate of the server. Default: false."
                          token_file:
                            minLength: 1
                            type: string
                            description: File with the authentication token.
                          user: {minLength: 1, type: string, description: User to log in as.}
                          token:
                            pattern: "."
                            x-kubernetes-preserve-unknown-fields: true
                            description: Authentication token.
                          password:
                            pattern: "."
                            x-kubernetes-preserve-unknown-fields: true
                            description: Password of the user.
                          database: {minLength: 1, type: string, description: Database to log in to.}
                          identity:
                            minLength: 1
                            type: string
                            description: "With lease: the node's identity in the system. With kafka: its node.id, a number."
                          lease:
                            minLength: 1
                            type: string
                            description: "With lease: the Lease object, as NAMESPACE/NAME."
                          slot:
                            minimum: 0
                            maximum: 16383
                            type: integer
                            description: "With redis-cluster: the hash slot whose master is tracked. The workloads keep all their keys in the slot of the first such probe. Default: 0."
                          topic:
                            minLength: 1
                            type: string
                            description: "With kafka: track the leader of a partition of this topic, instead of the controller. With nats: the leader of this stream."
                          partition:
                            minimum: 0
                            maximum: 1000000
                            type: integer
                            description: "With kafka and `topic`: the partition. Default: 0."
                          account:
                            minLength: 1
                            type: string
                            description: "With nats and `topic`: the account of the stream. It is required if several accounts have JetStream."
                          every:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "Interval between requests. Their timeout is ten times that, from 100 ms to 1 s, so raise it for a distant server. Default: 20ms."
                        required: [resource, system, endpoints]
                        type: object
                      type: array
                      description: "Role probes, which poll the nodes of a system for their role."
                    probes:
                      minItems: 1
                      maxItems: 4096
                      items:
                        properties:
                          name:
                            pattern: "^[A-Za-z0-9][A-Za-z0-9_.-]*$"
                            minLength: 1
                            maxLength: 63
                            type: string
                            description: Name shown in reports.
                          endpoints:
                            minItems: 1
                            maxItems: 4096
                            minLength: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Endpoints from which it runs. Defaults to the network namespace of chaos; in a lab, to the node `client` if it names a node or is the command of an invariant."
                          http:
                            properties:
                              url: {minLength: 1, type: string, description: Request URL.}
                              method:
                                type: string
                                enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                description: "HTTP method. Default: GET."
                              headers:
                                additionalProperties: {pattern: ".", x-kubernetes-preserve-unknown-fields: true}
                                maxProperties: 4096
                                type: object
                                description: Request headers. A value that is given by reference is never recorded.
                              token:
                                pattern: "."
                                x-kubernetes-preserve-unknown-fields: true
                                description: Authentication token. HTTP sends it as a bearer token in the Authorization header.
                              ca_file:
                                pattern: "."
                                x-kubernetes-preserve-unknown-fields: true
                                description: PEM file with the CA certificates for verifying the server.
                              cert_file:
                                pattern: "."
                                x-kubernetes-preserve-unknown-fields: true
                                description: PEM file with the client certificate.
                              key_file:
                                pattern: "."
                                x-kubernetes-preserve-unknown-fields: true
                                description: "PEM file with the key of the client certificate. Defaults to `cert_file`."
                              insecure:
                                type: boolean
                                description: "Do not verify the certificate of the server. Default: false."
                              http2:
                                type: boolean
                                description: "Use HTTP/2 instead of HTTP/1.1; without TLS, with prior knowledge (h2c). Default: false."
                              follow_redirects:
                                type: boolean
                                description: "Follow up to 10 redirects, with the same method and headers, and judge the last response. Another scheme, host or port gets no token, cookie or header with a secret value. Default: false."
                              body: {minLength: 1, type: string, description: Request body.}
                              status:
                                minItems: 1
                                maxItems: 4096
                                pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                minimum: 100
                                maximum: 599
                                x-kubernetes-preserve-unknown-fields: true
                                description: "Status codes and ranges that count as success. Default: 200..299."
                            required: [url]
                            minLength: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: HTTP request to send.
                          command:
                            minLength: 1
                            type: string
                            description: "Command to run; exit status 0 is a success. In a cluster, use `exec`."
                          sh:
                            type: boolean
                            description: "Run the command with /bin/sh -c. Default: false."
                          sql:
                            properties:
                              query:
                                minLength: 1
                                type: string
                                description: "The query, which must return one column. Its response has a line for each row, of the last statement if there are several."
                              system:
                                type: string
                                enum: [postgres, mysql]
                                description: "Protocol of the server. Default: postgres."
                              host:
                                minLength: 1
                                type: string
                                description: "Name or address of the server. Defaults to ${ip}."
                              port:
                                minimum: 1
                                maximum: 65535
                                type: integer
                                description: "Server port. Defaults to that of an endpoint such as `db:5433`, to the only one on which the processes of `host` listen, or else to the system's standard port."
                              user: {minLength: 1, type: string, description: User to log in as.}
                              password:
                                pattern: "."
                                x-kubernetes-preserve-unknown-fields: true
                                description: Password of the user.
                              database:
                                minLength: 1
                                type: string
                                description: Database to log in to.
                              tls:
                                type: boolean
                                description: "Connect with TLS, if no URL says so. `ca_file`, `cert_file` and `insecure` imply it."
                              ca_file:
                                pattern: "."
                                x-kubernetes-preserve-unknown-fields: true
                                description: PEM file with the CA certificates for verifying the server.
                              cert_file:
                                pattern: "."
                                x-kubernetes-preserve-unknown-fields: true
                                description: PEM file with the client certificate.
                              key_file:
                                pattern: "."
                                x-kubernetes-preserve-unknown-fields: true
                                description: "PEM file with the key of the client certificate. Defaults to `cert_file`."
                              insecure:
                                type: boolean
                                description: "Do not verify the certificate of the server. Default: false."
                            required: [query]
                            type: object
                            description: "Query to PostgreSQL, MySQL or MariaDB."
                          promql:
                            properties:
                              url:
                                minLength: 1
                                type: string
                                description: Base URL of the server.
                              query:
                                minLength: 1
                                type: string
                                description: "PromQL comparison. It succeeds if it is true for any series; with `bool` or without a comparison, if any is not 0. With `expect`: an expression, all of whose series are compared. At the end, an invariant waits for the next scrape."
                              headers:
                                additionalProperties: {pattern: ".", x-kubernetes-preserve-unknown-fields: true}
                                maxProperties: 4096
                                type: object
                                description: Request headers. A value that is given by reference is never recorded.
                              token:
                                pattern: "."
                                x-kubernetes-preserve-unknown-fields: true
                                description: Authentication token. HTTP sends it as a bearer token in the Authorization header.
                              ca_file:
                                pattern: "."
                                x-kubernetes-preserve-unknown-fields: true
                                description: PEM file with the CA certificates for verifying the server.
                              cert_file:
                                pattern: "."
                                x-kubernetes-preserve-unknown-fields: true
                                description: PEM file with the client certificate.
                              key_file:
                                pattern: "."
                                x-kubernetes-preserve-unknown-fields: true
                                description: "PEM file with the key of the client certificate. Defaults to `cert_file`."
                              insecure:
                                type: boolean
                                description: "Do not verify the certificate of the server. Default: false."
                              http2:
                                type: boolean
                                description: "Use HTTP/2 instead of HTTP/1.1; without TLS, with prior knowledge (h2c). Default: false."
                            required: [url, query]
                            type: object
                            description: Query to Prometheus or a compatible API.
                          exec:
                            properties:
                              command:
                                minLength: 1
                                type: string
                                description: "Command line, without variables; exit status 0 is a success."
                              container:
                                minLength: 1
                                type: string
                                description: "Container to run it in, if the pod has several."
                            required: [command]
                            type: object
                            description: "In a cluster: a command that runs in each pod of `endpoints`, as with kubectl exec."
                          state:
                            properties:
                              apiVersion:
                                minLength: 1
                                type: string
                                description: API group and version.
                              resource:
                                minLength: 1
                                type: string
                                description: "Resource, in the plural."
                              name: {minLength: 1, type: string, description: Name of the object.}
                              condition:
                                minLength: 1
                                type: string
                                description: Type of a condition that must be True.
                              field:
                                minLength: 1
                                type: string
                                description: "Instead of `condition`: the field whose value is the response, for `ok` or `expect`. An index follows a dot too: `spec.ports.0.port`."
                              default:
                                minLength: 1
                                type: string
                                description: "Value if the field is missing; Kubernetes omits many that are 0. Without it, there is no result."
                            required: [apiVersion, resource, name]
                            type: object
                            description: "In a cluster: a condition or a field of an object in the experiment's namespace."
                          ok:
                            minLength: 1
                            type: string
                            description: "Regular expression that a line of the response must match; with `sql`, each row."
                          expect:
                            x-kubernetes-preserve-unknown-fields: true
                            description: "A number, or a comparison with ==, !=, <, <=, > or >=, that each number of the response must satisfy."
                          value:
                            minLength: 1
                            type: string
                            description: "With `expect`: regular expression whose first group captures a number. Defaults to the lines that are only a number."
                          every:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "Interval between requests. Default: 1s."
                          timeout:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "Timeout per request. Default: 1s."
                          at:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "Start time, relative to the start of the run. Default: 0s."
                          for:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: Duration. Defaults to the rest of the run.
                          step:
                            minLength: 1
                            type: string
                            description: "Runs the probe during this step, instead of `at` and `for`."
                          failures:
                            minimum: 1
                            maximum: 1000000
                            type: integer
                            description: "Number of consecutive failures after which the probe fails. Default: 3."
                          successes:
                            minimum: 1
                            maximum: 1000000
                            type: integer
                            description: Number of consecutive successes after which the probe passes and stops. It fails if its time ends first.
                        required: [name]
                        type: object
                      type: array
                      description: "Health probes: periodic requests that succeed or fail."
                    workloads:
                      minItems: 1
                      maxItems: 4096
                      items:
                        anyOf:
                          - {required: [system]}
                          - {required: [command]}
                          - {required: [consumes]}
                        properties:
                          name:
                            pattern: "^[A-Za-z0-9][A-Za-z0-9_.-]*$"
                            minLength: 1
                            maxLength: 63
                            type: string
                            description: Name shown in reports.
                          system:
                            minLength: 1
                            type: string
                            description: "System under test: a name in `systems`, or one that `chaos help system` lists."
                          command:
                            minLength: 1
                            type: string
                            description: "Instead of `system`: your own program, such as a test suite or k6, which runs once. Its exit status is judged. JUnit XML, the JSON output of k6 or JSON lines in the file ${results} become operations. Not available in a cluster."
                          sh:
                            type: boolean
                            description: "Run the command with /bin/sh -c. Default: false."
                          results:
                            minLength: 1
                            type: string
                            description: "With command: a glob pattern for the files to which it writes its results, if not to ${results}."
                          check:
                            type: string
                            enum:
                              - set
                              - register
                              - cas
                              - counter
                              - queue
                              - lock
                              - session
                              - bank
                              - log
                              - none
                            description: "Data type that the clients operate on, and against which their history is checked."
                          consumes:
                            minLength: 1
                            type: string
                            description: "Instead of `system`: an earlier workload with check log, whose messages the clients of this one consume. They connect as its clients do."
                          group:
                            type: boolean
                            description: "With consumes: the clients are one consumer group, and share the messages. Otherwise each receives all. Default: false."
                          session_timeout:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "With consumes: how long the server waits for a consumer before it delivers its messages again: session.timeout.ms of Kafka, ack_wait of NATS. Defaults to that of the system. With zookeeper: the session timeout that the clients request, by default 4s."
                          commit_interval:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "With a consumer group of kafka: auto.commit.interval.ms. Defaults to that of the client library."
                          endpoints:
                            minItems: 1
                            maxItems: 4096
                            minLength: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Endpoints in which the clients run. Each client uses the server there, unless `target` or `url` names another. Defaults to this machine, or in a lab to one more node, `client`. Required in a cluster."
                          target:
                            minLength: 1
                            type: string
                            description: "Endpoint whose server all clients use instead. If it has several, they use the first, with a warning."
                          read_from:
                            minLength: 1
                            type: string
                            description: "With session and bank: endpoint of the server, such as a read replica, to which all clients send their reads. It must be one server. Only for built-in systems."
                          resource:
                            minLength: 1
                            type: string
                            description: "With lock: endpoint of the server that the lock protects."
                          fenced:
                            type: boolean
                            description: "With lock: that server rejects a fencing token lower than one it has seen. Default: false."
                          lease:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "With lock: the duration of a lease, in whole seconds. Defaults to 3s, and for consul to 10s."
                          hold:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "With lock: how long a client keeps the lock. Meanwhile each of its operations renews the lease. Default: 0s."
                          lock_delay:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "With a lock of consul: how long nobody can acquire it after the session of its holder has ended. Defaults to that of the server."
                          health_checks:
                            type: boolean
                            description: "With a lock of consul: a session has the server's default health checks, and ends when one fails. With false, it ends with its TTL, or when its node is deregistered. Default: true."
                          accounts:
                            minimum: 2
                            maximum: 1000
                            type: integer
                            description: "With bank: the number of accounts. Default: 5."
                          balance:
                            minimum: 1
                            maximum: 1000000000
                            type: integer
                            description: "With bank: the initial balance of each account. Default: 100."
                          ordered:
                            type: boolean
                            description: "With queue: require FIFO order. With consumes: require the order of each partition, which is the default except for nats. Default: false."
                          port:
                            minimum: 1
                            maximum: 65535
                            type: integer
                            description: "Server port. Defaults to that of an endpoint such as `db:6380`, or else to the system's standard port."
                          user: {minLength: 1, type: string, description: User to log in as.}
                          password:
                            pattern: "."
                            x-kubernetes-preserve-unknown-fields: true
                            description: Password of the user.
                          database:
                            minLength: 1
                            type: string
                            description: "Database to log in to. With rabbitmq: the virtual host."
                          isolation:
                            type: string
                            enum: [read_uncommitted, read_committed, repeatable_read, serializable]
                            description: "With postgres and mysql: the isolation level of all transactions. Defaults to that of the server. With kafka: the isolation.level of consumers, by default read_uncommitted."
                          consistency:
                            type: string
                            enum: [default, consistent, stale, linearizable, serializable, sync]
                            description: "Consistency mode of the clients' reads. With consul: default, consistent or stale. With etcd: linearizable or serializable. With zookeeper: default, or sync before each read. The first of each is the default."
                          queue_type:
                            type: string
                            enum: [classic, quorum]
                            description: "With rabbitmq: the type of the queue. Defaults to that of the virtual host."
                          heartbeat:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "With rabbitmq: the heartbeat timeout that the clients request, in whole seconds; a lower one of the server wins. 0s turns heartbeats off. Defaults to that of the server."
                          session_settings:
                            additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                            maxProperties: 4096
                            type: object
                            description: "With postgres and mysql: variables that each session sets. All others are those of the server."
                          wait_replicas:
                            minimum: 0
                            maximum: 1000
                            type: integer
                            description: "With redis and redis-cluster: a write succeeds only when WAIT reports that so many replicas have it. Default: 0."
                          sasl_mechanism:
                            type: string
                            enum: [PLAIN, SCRAM-SHA-256, SCRAM-SHA-512]
                            description: "With kafka and `user`: the SASL mechanism. Default: PLAIN."
                          topic:
                            minLength: 1
                            type: string
                            description: "With kafka and nats: the topic or stream of a set or log, which is created if it does not exist. Defaults to chaos-NAME, or chaos-CHECK-NAME for nats; on several machines, NAME ends with an ID of the run. It is not deleted afterwards."
                          partitions:
                            minimum: 1
                            maximum: 1000
                            type: integer
                            description: "With kafka: the number of partitions of the topic. Defaults to the broker's num.partitions."
                          replicas:
                            minimum: 1
                            maximum: 100
                            type: integer
                            description: "With kafka and nats: the replicas of the topic or stream. Defaults to the server's: default.replication.factor of Kafka, 1 for NATS."
                          topic_config:
                            additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                            maxProperties: 4096
                            type: object
                            description: "With kafka and nats: settings of the topic or stream, as the server's API spells them. All others are those of the server."
                          client_config:
                            additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                            maxProperties: 4096
                            type: object
                            description: "With kafka: properties of librdkafka for the producers and their consumers. Numbers have no unit. These can be set, if the installed version has them: reconnect.backoff.ms reconnect.backoff.max.ms socket.connection.setup.timeout.ms topic.metadata.refresh.interval.ms topic.metadata.refresh.fast.interval.ms topic.metadata.refresh.sparse topic.metadata.propagation.max.ms metadata.max.age.ms retry.backoff.ms retry.backoff.max.ms connections.max.idle.ms socket.keepalive.enable socket.nagle.disable socket.max.fails socket.send.buffer.bytes socket.receive.buffer.bytes broker.address.ttl broker.address.family client.dns.lookup client.id client.rack metadata.recovery.strategy api.version.request.timeout.ms linger.ms compression.type compression.codec compression.level fetch.wait.max.ms fetch.min.bytes fetch.max.bytes max.partition.fetch.bytes fetch.error.backoff.ms heartbeat.interval.ms max.poll.interval.ms coordinator.query.interval.ms."
                          deduplicate:
                            type: boolean
                            description: "With a set or a log of nats: each message has a Nats-Msg-Id, so the stream stores a retried one only once. Default: false."
                          acks:
                            type: string
                            enum: [all, "1"]
                            description: "With kafka: a write is acknowledged when all in-sync replicas have it (all), or the leader (1). Default: all."
                          at:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "Start time, relative to the start of the run. Default: 0s."
                          for:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: Duration. Defaults to the rest of the run.
                          clients:
                            minimum: 1
                            maximum: 10000
                            type: integer
                            description: "Number of clients at the start. Defaults to one per endpoint, even if that has several pods, containers or machines."
                          max_clients:
                            minimum: 1
                            maximum: 10000
                            type: integer
                            description: "With mode open: clients are added up to this number while all are busy. Defaults to 1000 for http; for other systems to `clients` if that is given, else to 32."
                          mode:
                            type: string
                            enum: [open, closed]
                            description: "Load model: operations start at a fixed rate (open), or each client waits for its previous response (closed). Default: open."
                          rate:
                            pattern: "^ *[0-9]+(\\.[0-9]+)?(/[smh])? *$"
                            minimum: 0
                            maximum: 100000
                            x-kubernetes-preserve-unknown-fields: true
                            description: "With mode open: total rate over all clients."
                          arrival:
                            type: string
                            enum: [even, poisson]
                            description: "With mode open: constant intervals (even) or Poisson arrivals. Default: even."
                          think:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "With mode closed: mean think time after a response. Default: 1s."
                          reads:
                            pattern: "^ *[0-9]+(\\.[0-9]+)?%? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: Fraction of operations that are reads.
                          sample_replicas:
                            type: boolean
                            description: "With set: measure staleness and convergence by reads in addition to `rate`, about one for each write and server, and 20/s or more while a server lags. The status 429, or intermittent 503s, pause them for longer each time. With false, both are only bounds. Use false for a store with read repair, or these reads make it converge. Default: true."
                          timeout:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "Timeout per attempt. With command: how long it may continue after the end of the run, by default 30s. Default: 1s."
                          retry:
                            properties:
                              policy:
                                type: string
                                enum: [none, immediate, fixed, exponential, full-jitter]
                                description: Backoff policy between attempts.
                              delay:
                                pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                                minimum: 0
                                maximum: 0
                                x-kubernetes-int-or-string: true
                                description: "With fixed: the delay between attempts. Default: 1s."
                              base:
                                pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                                minimum: 0
                                maximum: 0
                                x-kubernetes-int-or-string: true
                                description: "With exponential and full-jitter: the initial backoff, which doubles with each attempt. Default: 100ms."
                              cap:
                                pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                                minimum: 0
                                maximum: 0
                                x-kubernetes-int-or-string: true
                                description: "With exponential and full-jitter: the maximum backoff. Default: 10s."
                              attempts:
                                minimum: 1
                                maximum: 1000000
                                type: integer
                                description: "Maximum number of attempts per operation, including the first. Default: 10."
                              budget:
                                pattern: "^ *[0-9]+(\\.[0-9]+)?%? *$"
                                minimum: 0
                                maximum: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: "Retry budget: the maximum ratio of retries to operations."
                            required: [policy]
                            pattern: "^(none|immediate|fixed|exponential|full-jitter)$"
                            x-kubernetes-preserve-unknown-fields: true
                            description: Retry policy for failed operations.
                          connections:
                            type: string
                            enum: [keep, new]
                            description: "With http: reuse the connection (keep) or open one per attempt (new). Default: keep."
                          url:
                            minLength: 1
                            type: string
                            description: "With http: the request URL. With grpc: the URL of the server, without a path."
                          method:
                            minLength: 1
                            type: string
                            description: "With http: the request method. Defaults to GET, or to POST if there is a body. With grpc: SERVICE/METHOD. Defaults to the standard health check."
                          body:
                            minLength: 1
                            type: string
                            description: "With http: the request body."
                          message:
                            x-kubernetes-preserve-unknown-fields: true
                            description: "With grpc: the request, as protobuf fields by number, or encoded and in base64. Defaults to an empty one."
                          headers:
                            additionalProperties: {pattern: ".", x-kubernetes-preserve-unknown-fields: true}
                            maxProperties: 4096
                            type: object
                            description: Request headers. A value that is given by reference is never recorded.
                          token:
                            pattern: "."
                            x-kubernetes-preserve-unknown-fields: true
                            description: Authentication token. HTTP sends it as a bearer token in the Authorization header.
                          ca_file:
                            pattern: "."
                            x-kubernetes-preserve-unknown-fields: true
                            description: PEM file with the CA certificates for verifying the server.
                          cert_file:
                            pattern: "."
                            x-kubernetes-preserve-unknown-fields: true
                            description: PEM file with the client certificate.
                          key_file:
                            pattern: "."
                            x-kubernetes-preserve-unknown-fields: true
                            description: "PEM file with the key of the client certificate. Defaults to `cert_file`."
                          insecure:
                            type: boolean
                            description: "Do not verify the certificate of the server. Default: false."
                          http2:
                            type: boolean
                            description: "Use HTTP/2 instead of HTTP/1.1; without TLS, with prior knowledge (h2c). Default: false."
                          tls:
                            type: boolean
                            description: "Connect with TLS, if no URL says so. `ca_file`, `cert_file` and `insecure` imply it."
                          expect_status:
                            minItems: 1
                            maxItems: 4096
                            pattern: "^([1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?|[A-Z_]+)$"
                            minimum: 100
                            maximum: 599
                            x-kubernetes-preserve-unknown-fields: true
                            description: "With http: the status codes and ranges that count as success, as in [200..399, 429]; with `ok`, the default is 200..299. With grpc: their names, as in [OK, NOT_FOUND]. Default: 200..399."
                          ok:
                            minLength: 1
                            type: string
                            description: "With http and grpc: regular expression that the first MiB of the body must match, if the status is 2xx or OK, or no 2xx is expected."
                          keys:
                            properties:
                              count:
                                minimum: 1
                                maximum: 1000000
                                type: integer
                                description: "Number of keys. ${key} ranges from 0 to one less than this."
                              zipf:
                                pattern: "^ *[0-9]+(\\.[0-9]+)? *$"
                                minimum: 0
                                maximum: 10
                                x-kubernetes-preserve-unknown-fields: true
                                description: "Exponent of the Zipf distribution of keys. Without it, they are uniform."
                            required: [count]
                            minimum: 1
                            maximum: 1000000
                            x-kubernetes-preserve-unknown-fields: true
                            description: "With check none: the values of ${key}."
                        required: [name]
                        type: object
                      type: array
                      description: "Client workloads, whose history of operations is recorded and checked."
                  type: object
                  description: What is recorded during the run.
                invariants:
                  minItems: 1
                  maxItems: 4096
                  items:
                    properties:
                      name:
                        pattern: "^[A-Za-z0-9][A-Za-z0-9_.-]*$"
                        minLength: 1
                        maxLength: 63
                        type: string
                        description: Name shown in reports.
                      endpoints:
                        minItems: 1
                        maxItems: 4096
                        minLength: 1
                        x-kubernetes-preserve-unknown-fields: true
                        description: "Endpoints from which it runs. Defaults to the network namespace of chaos; in a lab, to the node `client` if it names a node or is the command of an invariant."
                      http:
                        properties:
                          url: {minLength: 1, type: string, description: Request URL.}
                          method:
                            type: string
                            enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                            description: "HTTP method. Default: GET."
                          headers:
                            additionalProperties: {pattern: ".", x-kubernetes-preserve-unknown-fields: true}
                            maxProperties: 4096
                            type: object
                            description: Request headers. A value that is given by reference is never recorded.
                          token:
                            pattern: "."
                            x-kubernetes-preserve-unknown-fields: true
                            description: Authentication token. HTTP sends it as a bearer token in the Authorization header.
                          ca_file:
                            pattern: "."
                            x-kubernetes-preserve-unknown-fields: true
                            description: PEM file with the CA certificates for verifying the server.
                          cert_file:
                            pattern: "."
                            x-kubernetes-preserve-unknown-fields: true
                            description: PEM file with the client certificate.
                          key_file:
                            pattern: "."
                            x-kubernetes-preserve-unknown-fields: true
                            description: "PEM file with the key of the client certificate. Defaults to `cert_file`."
                          insecure:
                            type: boolean
                            description: "Do not verify the certificate of the server. Default: false."
                          http2:
                            type: boolean
                            description: "Use HTTP/2 instead of HTTP/1.1; without TLS, with prior knowledge (h2c). Default: false."
                          follow_redirects:
                            type: boolean
                            description: "Follow up to 10 redirects, with the same method and headers, and judge the last response. Another scheme, host or port gets no token, cookie or header with a secret value. Default: false."
                          body: {minLength: 1, type: string, description: Request body.}
                          status:
                            minItems: 1
                            maxItems: 4096
                            pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                            minimum: 100
                            maximum: 599
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Status codes and ranges that count as success. Default: 200..299."
                        required: [url]
                        minLength: 1
                        x-kubernetes-preserve-unknown-fields: true
                        description: HTTP request to send.
                      command:
                        minLength: 1
                        type: string
                        description: "Command to run; exit status 0 is a success. In a cluster, use `exec`."
                      sh:
                        type: boolean
                        description: "Run the command with /bin/sh -c. Default: false."
                      sql:
                        properties:
                          query:
                            minLength: 1
                            type: string
                            description: "The query, which must return one column. Its response has a line for each row, of the last statement if there are several."
                          system:
                            type: string
                            enum: [postgres, mysql]
                            description: "Protocol of the server. Default: postgres."
                          host:
                            minLength: 1
                            type: string
                            description: "Name or address of the server. Defaults to ${ip}."
                          port:
                            minimum: 1
                            maximum: 65535
                            type: integer
                            description: "Server port. Defaults to that of an endpoint such as `db:5433`, to the only one on which the processes of `host` listen, or else to the system's standard port."
                          user: {minLength: 1, type: string, description: User to log in as.}
                          password:
                            pattern: "."
                            x-kubernetes-preserve-unknown-fields: true
                            description: Password of the user.
                          database: {minLength: 1, type: string, description: Database to log in to.}
                          tls:
                            type: boolean
                            description: "Connect with TLS, if no URL says so. `ca_file`, `cert_file` and `insecure` imply it."
                          ca_file:
                            pattern: "."
                            x-kubernetes-preserve-unknown-fields: true
                            description: PEM file with the CA certificates for verifying the server.
                          cert_file:
                            pattern: "."
                            x-kubernetes-preserve-unknown-fields: true
                            description: PEM file with the client certificate.
                          key_file:
                            pattern: "."
                            x-kubernetes-preserve-unknown-fields: true
                            description: "PEM file with the key of the client certificate. Defaults to `cert_file`."
                          insecure:
                            type: boolean
                            description: "Do not verify the certificate of the server. Default: false."
                        required: [query]
                        type: object
                        description: "Query to PostgreSQL, MySQL or MariaDB."
                      promql:
                        properties:
                          url: {minLength: 1, type: string, description: Base URL of the server.}
                          query:
                            minLength: 1
                            type: string
                            description: "PromQL comparison. It succeeds if it is true for any series; with `bool` or without a comparison, if any is not 0. With `expect`: an expression, all of whose series are compared. At the end, an invariant waits for the next scrape."
                          headers:
                            additionalProperties: {pattern: ".", x-kubernetes-preserve-unknown-fields: true}
                            maxProperties: 4096
                            type: object
                            description: Request headers. A value that is given by reference is never recorded.
                          token:
                            pattern: "."
                            x-kubernetes-preserve-unknown-fields: true
                            description: Authentication token. HTTP sends it as a bearer token in the Authorization header.
                          ca_file:
                            pattern: "."
                            x-kubernetes-preserve-unknown-fields: true
                            description: PEM file with the CA certificates for verifying the server.
                          cert_file:
                            pattern: "."
                            x-kubernetes-preserve-unknown-fields: true
                            description: PEM file with the client certificate.
                          key_file:
                            pattern: "."
                            x-kubernetes-preserve-unknown-fields: true
                            description: "PEM file with the key of the client certificate. Defaults to `cert_file`."
                          insecure:
                            type: boolean
                            description: "Do not verify the certificate of the server. Default: false."
                          http2:
                            type: boolean
                            description: "Use HTTP/2 instead of HTTP/1.1; without TLS, with prior knowledge (h2c). Default: false."
                        required: [url, query]
                        type: object
                        description: Query to Prometheus or a compatible API.
                      exec:
                        properties:
                          command:
                            minLength: 1
                            type: string
                            description: "Command line, without variables; exit status 0 is a success."
                          container:
                            minLength: 1
                            type: string
                            description: "Container to run it in, if the pod has several."
                        required: [command]
                        type: object
                        description: "In a cluster: a command that runs in each pod of `endpoints`, as with kubectl exec."
                      state:
                        properties:
                          apiVersion: {minLength: 1, type: string, description: API group and version.}
                          resource: {minLength: 1, type: string, description: "Resource, in the plural."}
                          name: {minLength: 1, type: string, description: Name of the object.}
                          condition:
                            minLength: 1
                            type: string
                            description: Type of a condition that must be True.
                          field:
                            minLength: 1
                            type: string
                            description: "Instead of `condition`: the field whose value is the response, for `ok` or `expect`. An index follows a dot too: `spec.ports.0.port`."
                          default:
                            minLength: 1
                            type: string
                            description: "Value if the field is missing; Kubernetes omits many that are 0. Without it, there is no result."
                        required: [apiVersion, resource, name]
                        type: object
                        description: "In a cluster: a condition or a field of an object in the experiment's namespace."
                      ok:
                        minLength: 1
                        type: string
                        description: "Regular expression that a line of the response must match; with `sql`, each row."
                      expect:
                        x-kubernetes-preserve-unknown-fields: true
                        description: "A number, or a comparison with ==, !=, <, <=, > or >=, that each number of the response must satisfy."
                      value:
                        minLength: 1
                        type: string
                        description: "With `expect`: regular expression whose first group captures a number. Defaults to the lines that are only a number."
                      when:
                        type: string
                        enum: [end, always]
                        description: "It must be true when the clients have stopped and the system has settled (end), or all the time (always). Default: end."
                      within:
                        pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                        minimum: 0
                        maximum: 0
                        x-kubernetes-int-or-string: true
                        description: "Instead of `when`: it must be true from at most this long after each heal on. Without faults, that counts from the start."
                      every:
                        pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                        minimum: 0
                        maximum: 0
                        x-kubernetes-int-or-string: true
                        description: "Interval between evaluations. Default: 500ms."
                      timeout:
                        pattern: "^ *(0|[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)) *$"
                        minimum: 0
                        maximum: 0
                        x-kubernetes-int-or-string: true
                        description: "Timeout per evaluation. Default: 5s."
                    required: [name]
                    type: object
                  type: array
                  description: "Your own rules about the state of the system. A wrong result fails the run, and no result makes it unknown."
                guard:
                  minItems: 1
                  maxItems: 4096
                  items:
                    properties:
                      when:
                        minLength: 1
                        type: string
                        description: "Condition, in the syntax of `expect`."
                      then:
                        type: string
                        enum: [abort]
                        description: "Action: abort ends the run and removes the faults. Default: abort."
                    required: [when]
                    type: object
                  type: array
                  description: Conditions that abort the run.
                expect:
                  minItems: 1
                  maxItems: 4096
                  items: {minLength: 1, type: string}
                  type: array
                  description: Assertions that are evaluated at the end. The run passes only if all of them are true. One without a phase replaces the default on exactly its metric.
                allow:
                  minItems: 1
                  maxItems: 4096
                  items: {minLength: 1, type: string}
                  type: array
                  description: "Default expectations that may fail without failing the run, by metric or by group. `chaos help verdict` lists them."
              required: [duration]
              type: object
              description: Specification of the experiment.
              # END chaos
            status:
              description: Written by the agents.
              type: object
              # Otherwise the API server tracks the manager of each field (managedFields), which dominates the cost of a write.
              x-kubernetes-map-type: atomic
              properties:
                phase: {type: string, enum: [Pending, Running, Paused, Interrupted, Finished, Failed, Refused, Stopped]}
                reason: {description: 'Why, in one word.', type: string}
                message: {description: 'Why, in a sentence.', type: string}
                selectedAt: {description: 'When its pods were selected; their nodes get ready from then on.', type: string, format: date-time}
                startAt: {description: 'Run time 0, the same for all nodes; written once, when they are ready.', type: string, format: date-time}
                decider: {description: 'The node that decides for all who holds a role; written once.', type: string}
                annotations: {description: 'Those that define the run, as they were when its pods were selected.', type: object, additionalProperties: {type: string}}
                stopRequest: {description: 'Stop or Abort, if a user has ended the run; written once.', type: string}
                observedGeneration: {type: integer, format: int64}
                picked:
                  description: What `pick` chose, by ENDPOINT/SELECTOR; written once.
                  type: object
                  additionalProperties:
                    type: array
                    items: {type: string}
                nodes:
                  description: What each node's agent does, by node name.
                  type: object
                  additionalProperties:
                    type: object
                    properties:
                      phase: {type: string, enum: [Waiting, Armed, Running, Paused, Interrupted, Done, Failed, Refused, Missing]}
                      pods:
                        description: By NAMESPACE/NAME.
                        type: object
                        additionalProperties:
                          type: object
                          properties:
                            place: {description: What records and reports call it., type: string}
                            phase: {type: string}
                            mechanism: {type: string}
                            hits:
                              description: Packets by what was done to them.
                              type: object
                              additionalProperties: {type: integer, format: int64}
                            firstHitAt: {type: string, format: date-time}
                            clearedAt: {type: string, format: date-time}
                          x-kubernetes-preserve-unknown-fields: true
                      roles:
                        description: What the role probes report, by pod, if a fault depends on a role.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      decisions:
                        description: On the decider, when each fault with a role is active.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      checks:
                        description: The state of each step that is a check and has a probe on this node.
                        type: object
                        additionalProperties: {type: string, enum: [pending, passed, failed]}
                      mechanism: {description: 'How the programs are attached: tcx, tc ...', type: string}
                      clock:
                        description: Of the node against the API server's.
                        type: object
                        properties:
                          offsetMs: {type: number}
                          epsilonMs: {type: number}
                      reason: {description: 'Why, in one word.', type: string}
                      message: {type: string}
                      seenAt: {description: The last sign of its agent., type: string, format: date-time}
                      segments: {type: integer}
                      record:
                        description: Results that hold this node's record.
                        type: object
                        properties:
                          chunks: {type: integer}
                          bytes: {type: integer, format: int64}
                        x-kubernetes-preserve-unknown-fields: true
                      agent: {description: Its pod., type: string}
                      uid: {description: Of the object that this was said of., type: string}
                    x-kubernetes-preserve-unknown-fields: true
                conditions:
                  description: 'Started, Finished, Passed: for kubectl wait.'
                  type: array
                  items:
                    type: object
                    required:
                      - type
                      - status
                    properties:
                      type: {type: string}
                      status: {type: string, enum: ['True', 'False', Unknown]}
                      reason: {type: string}
                      message: {type: string}
                      lastTransitionTime: {type: string, format: date-time}
                      observedGeneration: {type: integer, format: int64}
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
                verdict: {description: 'pass, fail or inconclusive, when the records are together.', type: string}
                summary:
                  description: 'The main figures: split_brain.level, writes.lost ...'
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                collector:
                  description: Who puts the records together.
                  type: object
                  properties:
                    node: {type: string}
                    since: {type: string, format: date-time}
                    renewed: {type: string, format: date-time}
                  x-kubernetes-preserve-unknown-fields: true
              x-kubernetes-preserve-unknown-fields: true
