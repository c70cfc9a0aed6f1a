# SPDX-License-Identifier: GPL-2.0-only
#
# Experiments: the same file that `chaos run` takes. What has two forms there (100ms or {latency: 100ms}) has no type
# here, only the bounds of each form; the agents look at all of it again, and refuse with the field's path and a reason.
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
                seed:
                  pattern: "^[0-9]{1,19}$"
                  minimum: 0
                  x-kubernetes-int-or-string: true
                  description: "Seed of all random choices: the same seed gives the same faults. Without it, one is drawn and recorded."
                duration:
                  pattern: "^(until-stopped| *(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h)) *)$"
                  type: string
                  description: "How long the run lasts: a time, or until-stopped."
                allowHost:
                  type: boolean
                  description: "Allow faults in the network namespace that chaos itself runs in. Not in a cluster. Default: false."
                maxEndpoints:
                  minimum: 1
                  maximum: 1000000
                  type: integer
                  description: "Refuse to run if the selectors find more processes, containers or pods than this."
                lab:
                  properties:
                    nodes:
                      additionalProperties:
                        properties:
                          files:
                            additionalProperties: {type: string}
                            type: object
                            description: "Files to write into the node's directory, by name, with their text."
                          run:
                            minItems: 1
                            maxItems: 4096
                            minLength: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Command lines to start, in this order."
                          sh:
                            type: boolean
                            description: "Run each command by /bin/sh -c. Default: false."
                          user:
                            minLength: 1
                            type: string
                            description: "User that runs the commands and owns the files. Without it, the one who runs chaos."
                          disk:
                            pattern: "^ *[0-9]+(\\.[0-9]+)? ?(([kKmMgG][iI]?)?([bB]([iI][tT])?)?)(\\.\\.[0-9]+(\\.[0-9]+)? ?(([kKmMgG][iI]?)?([bB]([iI][tT])?)?))? *$"
                            minimum: 0
                            x-kubernetes-int-or-string: true
                            description: "Size of a file system of its own at ${dir}/disk, which a fault can fill. It is in memory."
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
                                description: Ready when this URL answers with a status 2xx.
                              command:
                                minLength: 1
                                type: string
                                description: Ready when this command exits with 0.
                              within:
                                pattern: "^ *(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h)) *$"
                                minimum: 0
                                maximum: 0
                                x-kubernetes-int-or-string: true
                                description: "How long to wait for it. Default: 10s."
                            type: object
                            description: "When the node is ready. One of tcp, http and command."
                          needs:
                            additionalProperties: {type: string}
                            type: object
                            description: "Programs that must be installed, each with its Debian package."
                        nullable: true
                        type: object
                      type: object
                      description: "Nodes by name. Each is a network namespace with its own address, and an endpoint of the same name."
                  required: [nodes]
                  type: object
                  description: Servers that chaos starts on this machine for the run. Not in a cluster.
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
                        description: "A network namespace: a name, a path or a pid. With `interface`, where that is. Not in a cluster."
                      cidr: {minLength: 1, type: string, description: "Addresses, wherever they are."}
                      host:
                        minLength: 1
                        type: string
                        description: "The addresses of a DNS name, which is resolved again during the run."
                      interface:
                        minLength: 1
                        type: string
                        description: What passes this network device. Not in a cluster.
                      process:
                        properties:
                          comm:
                            minLength: 1
                            type: string
                            description: "Name of the process, of at most 15 bytes."
                          pid:
                            pattern: "^[0-9]+$"
                            minimum: 1
                            maximum: 2147483647
                            x-kubernetes-int-or-string: true
                            description: Process id.
                          exe:
                            minLength: 1
                            type: string
                            description: "Program: its path, or the last part of it."
                          args:
                            minLength: 1
                            type: string
                            description: "Arguments, joined by blanks, as a glob: `*` is any text, `?` one character."
                          user:
                            pattern: "^.+$"
                            minimum: 0
                            maximum: 4294967295
                            x-kubernetes-int-or-string: true
                            description: "User, by name or number."
                          tree:
                            type: boolean
                            description: "All descendants of the process too. Default: false."
                        minLength: 1
                        x-kubernetes-preserve-unknown-fields: true
                        description: What the sockets of processes send and receive. Not in a cluster.
                      cgroup:
                        properties:
                          path:
                            minLength: 1
                            type: string
                            description: Path from the root of the cgroup tree.
                          subtree: {type: boolean, description: "The cgroups below it too. Default: true."}
                        required: [path]
                        minLength: 1
                        x-kubernetes-preserve-unknown-fields: true
                        description: Processes of a cgroup. Not in a cluster.
                      unit:
                        minLength: 1
                        type: string
                        description: "Processes of a systemd unit, by name or as a glob. Not in a cluster."
                      container:
                        properties:
                          name:
                            minLength: 1
                            type: string
                            description: "Name of the container, a glob as \"web-*\", a label as KEY=VALUE, or the beginning of its id."
                          compose:
                            minLength: 1
                            type: string
                            description: "Service of Compose as PROJECT/SERVICE: all its containers."
                          id: {minLength: 1, type: string, description: The beginning of its id.}
                          pod: {minLength: 1, type: string, description: Its pod.}
                          namespace: {minLength: 1, type: string, description: The namespace of its pod.}
                        minLength: 1
                        x-kubernetes-preserve-unknown-fields: true
                        description: A container. Not in a cluster.
                      pods:
                        properties:
                          namespace:
                            minLength: 1
                            type: string
                            description: "Pods of this namespace. In a cluster, without it, that of the Experiment."
                          name: {minLength: 1, type: string, description: One pod.}
                          labels:
                            additionalProperties: {type: string}
                            minProperties: 1
                            type: object
                            description: Pods with all these labels.
                          node: {minLength: 1, type: string, description: Pods on this node.}
                          namespaces:
                            minItems: 1
                            maxItems: 4096
                            minLength: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: Pods of these namespaces.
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
                                key: {minLength: 1, type: string, description: Key of a label.}
                                operator:
                                  type: string
                                  enum: [In, NotIn, Exists, DoesNotExist]
                                  description: As in a label selector of Kubernetes.
                                values:
                                  maxItems: 4096
                                  items: {type: string}
                                  nullable: true
                                  type: array
                                  description: "Values of the label, for In and NotIn."
                              required: [key, operator]
                              type: object
                            type: array
                            description: Pods whose labels meet all these conditions.
                          hostNetwork:
                            type: boolean
                            description: "Whether pods that use the network of their node are chosen too. In a cluster, such pods are refused unless this is true."
                          device:
                            minLength: 1
                            type: string
                            description: Only packets of this device of the pods.
                          container:
                            minLength: 1
                            type: string
                            description: Only the sockets of this container of the pods.
                          process:
                            minLength: 1
                            type: string
                            description: Only the sockets of processes of this name in the pods.
                          annotations:
                            additionalProperties: {type: string}
                            minProperties: 1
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
                            type: object
                            description: Pods with all these fields. Only in a cluster.
                        type: object
                        description: "Pods, also those that start later."
                      ports:
                        minItems: 1
                        maxItems: 64
                        pattern: "^[0-9]+(-[0-9]+)?$"
                        minimum: 1
                        maximum: 65535
                        x-kubernetes-preserve-unknown-fields: true
                        description: Only packets on these ports of its own.
                      proto:
                        pattern: "^(tcp|udp|sctp|icmp|icmpv6|vrrp|[0-9]{1,3})$"
                        minimum: 1
                        maximum: 255
                        x-kubernetes-int-or-string: true
                        description: "Only packets of this protocol: tcp, udp, sctp, icmp, icmpv6, vrrp or 1 to 255."
                      not:
                        minItems: 1
                        maxItems: 4096
                        properties:
                          netns:
                            pattern: "^.+$"
                            minimum: 0
                            maximum: 2147483647
                            x-kubernetes-int-or-string: true
                            description: "A network namespace: a name, a path or a pid. With `interface`, where that is. Not in a cluster."
                          cidr:
                            minLength: 1
                            type: string
                            description: "Addresses, wherever they are."
                          host:
                            minLength: 1
                            type: string
                            description: "The addresses of a DNS name, which is resolved again during the run."
                          interface:
                            minLength: 1
                            type: string
                            description: What passes this network device. Not in a cluster.
                          process:
                            properties:
                              comm:
                                minLength: 1
                                type: string
                                description: "Name of the process, of at most 15 bytes."
                              pid:
                                pattern: "^[0-9]+$"
                                minimum: 1
                                maximum: 2147483647
                                x-kubernetes-int-or-string: true
                                description: Process id.
                              exe:
                                minLength: 1
                                type: string
                                description: "Program: its path, or the last part of it."
                              args:
                                minLength: 1
                                type: string
                                description: "Arguments, joined by blanks, as a glob: `*` is any text, `?` one character."
                              user:
                                pattern: "^.+$"
                                minimum: 0
                                maximum: 4294967295
                                x-kubernetes-int-or-string: true
                                description: "User, by name or number."
                              tree:
                                type: boolean
                                description: "All descendants of the process too. Default: false."
                            minLength: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: What the sockets of processes send and receive. Not in a cluster.
                          cgroup:
                            properties:
                              path:
                                minLength: 1
                                type: string
                                description: Path from the root of the cgroup tree.
                              subtree:
                                type: boolean
                                description: "The cgroups below it too. Default: true."
                            required: [path]
                            minLength: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: Processes of a cgroup. Not in a cluster.
                          unit:
                            minLength: 1
                            type: string
                            description: "Processes of a systemd unit, by name or as a glob. Not in a cluster."
                          container:
                            properties:
                              name:
                                minLength: 1
                                type: string
                                description: "Name of the container, a glob as \"web-*\", a label as KEY=VALUE, or the beginning of its id."
                              compose:
                                minLength: 1
                                type: string
                                description: "Service of Compose as PROJECT/SERVICE: all its containers."
                              id:
                                minLength: 1
                                type: string
                                description: The beginning of its id.
                              pod: {minLength: 1, type: string, description: Its pod.}
                              namespace:
                                minLength: 1
                                type: string
                                description: The namespace of its pod.
                            minLength: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: A container. Not in a cluster.
                          pods:
                            properties:
                              namespace:
                                minLength: 1
                                type: string
                                description: "Pods of this namespace. In a cluster, without it, that of the Experiment."
                              name: {minLength: 1, type: string, description: One pod.}
                              labels:
                                additionalProperties: {type: string}
                                minProperties: 1
                                type: object
                                description: Pods with all these labels.
                              node: {minLength: 1, type: string, description: Pods on this node.}
                              namespaces:
                                minItems: 1
                                maxItems: 4096
                                minLength: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: Pods of these namespaces.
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
                                    key: {minLength: 1, type: string, description: Key of a label.}
                                    operator:
                                      type: string
                                      enum: [In, NotIn, Exists, DoesNotExist]
                                      description: As in a label selector of Kubernetes.
                                    values:
                                      maxItems: 4096
                                      items: {type: string}
                                      nullable: true
                                      type: array
                                      description: "Values of the label, for In and NotIn."
                                  required: [key, operator]
                                  type: object
                                type: array
                                description: Pods whose labels meet all these conditions.
                              hostNetwork:
                                type: boolean
                                description: "Whether pods that use the network of their node are chosen too. In a cluster, such pods are refused unless this is true."
                              device:
                                minLength: 1
                                type: string
                                description: Only packets of this device of the pods.
                              container:
                                minLength: 1
                                type: string
                                description: Only the sockets of this container of the pods.
                              process:
                                minLength: 1
                                type: string
                                description: Only the sockets of processes of this name in the pods.
                              annotations:
                                additionalProperties: {type: string}
                                minProperties: 1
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
                                type: object
                                description: Pods with all these fields. Only in a cluster.
                            type: object
                            description: "Pods, also those that start later."
                        x-kubernetes-preserve-unknown-fields: true
                        description: "Leave out what this selector, or one of a list, chooses."
                      pick:
                        properties:
                          mode:
                            type: string
                            enum: [all, one, fixed, fixed-percent, random-max-percent]
                            description: How to choose.
                          value:
                            minimum: 1
                            maximum: 1000000
                            type: integer
                            description: "How many, for the last three modes."
                        required: [mode]
                        pattern: "^(all|one|fixed|fixed-percent|random-max-percent)$"
                        x-kubernetes-preserve-unknown-fields: true
                        description: "How many of the pods. They are chosen at the start; pods that come later are left out."
                    x-kubernetes-preserve-unknown-fields: true
                  type: object
                  description: Names for what faults act on. Each is a selector or a list of selectors.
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
                        description: "Name for `system` of roles and workloads."
                      command:
                        minLength: 1
                        type: string
                        description: "Ask for the role by this command, which runs in the node's network."
                      sh: {type: boolean, description: "Run the command by /bin/sh -c. Default: true."}
                      http: {minLength: 1, type: string, description: Ask by a request of this URL.}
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
                            description: "Text to send first, with \\n, \\r, \\t, \\\\ and \\xHH."
                        required: [port]
                        type: object
                        description: Ask by a TCP connection.
                      session:
                        properties:
                          command:
                            minLength: 1
                            type: string
                            description: "The program, in the node's network."
                          send:
                            minLength: 1
                            type: string
                            description: "The question, with \\n, \\r, \\t, \\\\ and \\xHH. The answer ends with the line that matches `leader`, `candidate` or `follower`."
                        required: [command, send]
                        type: object
                        description: Ask a program that is started once and kept.
                      leader:
                        minLength: 1
                        type: string
                        description: A node whose answer matches this regular expression says that it leads.
                      candidate:
                        minLength: 1
                        type: string
                        description: The same for a node that wants to lead.
                      follower:
                        minLength: 1
                        type: string
                        description: The same for a node that follows.
                      epoch:
                        minLength: 1
                        type: string
                        description: "Regular expression whose first group is the epoch, or term, of the answer."
                      workload:
                        properties:
                          setup:
                            properties:
                              command: {minLength: 1, type: string, description: The command.}
                              sh:
                                type: boolean
                                description: "Run the command by /bin/sh -c. Default: false."
                            required: [command]
                            minLength: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: "A command that runs once before the run, at the first endpoint."
                          session:
                            properties:
                              command: {minLength: 1, type: string, description: The program.}
                              sh:
                                type: boolean
                                description: "Run the command by /bin/sh -c. Default: false."
                              send: {minLength: 1, type: string, description: Text to send first.}
                              ready:
                                minLength: 1
                                type: string
                                description: "Regular expression: a line that says that it takes operations. A program that is slow to start needs it."
                            required: [command]
                            minLength: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: "A program that each client starts once and keeps, for `send`."
                          tcp:
                            properties:
                              port:
                                minimum: 1
                                maximum: 65535
                                type: integer
                                description: Port to connect to.
                              send: {minLength: 1, type: string, description: Text to send first.}
                              ready:
                                minLength: 1
                                type: string
                                description: "Regular expression: a line that says that it takes operations. A program that is slow to start needs it."
                            required: [port]
                            minimum: 1
                            maximum: 65535
                            x-kubernetes-preserve-unknown-fields: true
                            description: "A connection that each client keeps, for `send`."
                          set:
                            properties:
                              add:
                                properties:
                                  command:
                                    minLength: 1
                                    type: string
                                    description: A command that does it.
                                  sh:
                                    type: boolean
                                    description: "Run the command by /bin/sh -c. Default: false."
                                  http:
                                    properties:
                                      url:
                                        minLength: 1
                                        type: string
                                        description: What is requested.
                                      method:
                                        type: string
                                        enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                        description: "The method. Default: GET."
                                      headers:
                                        additionalProperties: {type: string}
                                        type: object
                                        description: Headers of the request.
                                      body:
                                        minLength: 1
                                        type: string
                                        description: Body of the request.
                                      status:
                                        pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                        minimum: 100
                                        maximum: 599
                                        x-kubernetes-int-or-string: true
                                        description: "Statuses that are a success, one or a range. Default: 200..299."
                                    required: [url]
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: An HTTP request that does it.
                                  send:
                                    minLength: 1
                                    type: string
                                    description: Text to send to the session or connection that the client keeps.
                                  ok:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was done. Its first group is the value, if one is wanted."
                                  fail:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was certainly not done."
                                  unknown:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it may have been done."
                                  none:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was done, and there was nothing, or another value."
                                  value:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: its first group is a value, if `ok` does not have it."
                                type: object
                                description: "Add ${value}."
                              read:
                                properties:
                                  command:
                                    minLength: 1
                                    type: string
                                    description: A command that does it.
                                  sh:
                                    type: boolean
                                    description: "Run the command by /bin/sh -c. Default: false."
                                  http:
                                    properties:
                                      url:
                                        minLength: 1
                                        type: string
                                        description: What is requested.
                                      method:
                                        type: string
                                        enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                        description: "The method. Default: GET."
                                      headers:
                                        additionalProperties: {type: string}
                                        type: object
                                        description: Headers of the request.
                                      body:
                                        minLength: 1
                                        type: string
                                        description: Body of the request.
                                      status:
                                        pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                        minimum: 100
                                        maximum: 599
                                        x-kubernetes-int-or-string: true
                                        description: "Statuses that are a success, one or a range. Default: 200..299."
                                    required: [url]
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: An HTTP request that does it.
                                  send:
                                    minLength: 1
                                    type: string
                                    description: Text to send to the session or connection that the client keeps.
                                  ok:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was done. Its first group is the value, if one is wanted."
                                  fail:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was certainly not done."
                                  unknown:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it may have been done."
                                  none:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was done, and there was nothing, or another value."
                                  value:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: its first group is a value, if `ok` does not have it."
                                type: object
                                description: "Look for ${value}."
                              list:
                                properties:
                                  command:
                                    minLength: 1
                                    type: string
                                    description: A command that does it.
                                  sh:
                                    type: boolean
                                    description: "Run the command by /bin/sh -c. Default: false."
                                  http:
                                    properties:
                                      url:
                                        minLength: 1
                                        type: string
                                        description: What is requested.
                                      method:
                                        type: string
                                        enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                        description: "The method. Default: GET."
                                      headers:
                                        additionalProperties: {type: string}
                                        type: object
                                        description: Headers of the request.
                                      body:
                                        minLength: 1
                                        type: string
                                        description: Body of the request.
                                      status:
                                        pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                        minimum: 100
                                        maximum: 599
                                        x-kubernetes-int-or-string: true
                                        description: "Statuses that are a success, one or a range. Default: 200..299."
                                    required: [url]
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: An HTTP request that does it.
                                  send:
                                    minLength: 1
                                    type: string
                                    description: Text to send to the session or connection that the client keeps.
                                  ok:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was done. Its first group is the value, if one is wanted."
                                  fail:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was certainly not done."
                                  unknown:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it may have been done."
                                  none:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was done, and there was nothing, or another value."
                                  value:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: its first group is a value, if `ok` does not have it."
                                type: object
                                description: "All values, at the end."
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
                                    description: A command that does it.
                                  sh:
                                    type: boolean
                                    description: "Run the command by /bin/sh -c. Default: false."
                                  http:
                                    properties:
                                      url:
                                        minLength: 1
                                        type: string
                                        description: What is requested.
                                      method:
                                        type: string
                                        enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                        description: "The method. Default: GET."
                                      headers:
                                        additionalProperties: {type: string}
                                        type: object
                                        description: Headers of the request.
                                      body:
                                        minLength: 1
                                        type: string
                                        description: Body of the request.
                                      status:
                                        pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                        minimum: 100
                                        maximum: 599
                                        x-kubernetes-int-or-string: true
                                        description: "Statuses that are a success, one or a range. Default: 200..299."
                                    required: [url]
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: An HTTP request that does it.
                                  send:
                                    minLength: 1
                                    type: string
                                    description: Text to send to the session or connection that the client keeps.
                                  ok:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was done. Its first group is the value, if one is wanted."
                                  fail:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was certainly not done."
                                  unknown:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it may have been done."
                                  none:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was done, and there was nothing, or another value."
                                  value:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: its first group is a value, if `ok` does not have it."
                                type: object
                                description: "The value of ${key}."
                              write:
                                properties:
                                  command:
                                    minLength: 1
                                    type: string
                                    description: A command that does it.
                                  sh:
                                    type: boolean
                                    description: "Run the command by /bin/sh -c. Default: false."
                                  http:
                                    properties:
                                      url:
                                        minLength: 1
                                        type: string
                                        description: What is requested.
                                      method:
                                        type: string
                                        enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                        description: "The method. Default: GET."
                                      headers:
                                        additionalProperties: {type: string}
                                        type: object
                                        description: Headers of the request.
                                      body:
                                        minLength: 1
                                        type: string
                                        description: Body of the request.
                                      status:
                                        pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                        minimum: 100
                                        maximum: 599
                                        x-kubernetes-int-or-string: true
                                        description: "Statuses that are a success, one or a range. Default: 200..299."
                                    required: [url]
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: An HTTP request that does it.
                                  send:
                                    minLength: 1
                                    type: string
                                    description: Text to send to the session or connection that the client keeps.
                                  ok:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was done. Its first group is the value, if one is wanted."
                                  fail:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was certainly not done."
                                  unknown:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it may have been done."
                                  none:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was done, and there was nothing, or another value."
                                  value:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: its first group is a value, if `ok` does not have it."
                                type: object
                                description: "Set ${key} to ${value}."
                            required: [read, write]
                            type: object
                            description: Operations of check register.
                          cas:
                            properties:
                              read:
                                properties:
                                  command:
                                    minLength: 1
                                    type: string
                                    description: A command that does it.
                                  sh:
                                    type: boolean
                                    description: "Run the command by /bin/sh -c. Default: false."
                                  http:
                                    properties:
                                      url:
                                        minLength: 1
                                        type: string
                                        description: What is requested.
                                      method:
                                        type: string
                                        enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                        description: "The method. Default: GET."
                                      headers:
                                        additionalProperties: {type: string}
                                        type: object
                                        description: Headers of the request.
                                      body:
                                        minLength: 1
                                        type: string
                                        description: Body of the request.
                                      status:
                                        pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                        minimum: 100
                                        maximum: 599
                                        x-kubernetes-int-or-string: true
                                        description: "Statuses that are a success, one or a range. Default: 200..299."
                                    required: [url]
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: An HTTP request that does it.
                                  send:
                                    minLength: 1
                                    type: string
                                    description: Text to send to the session or connection that the client keeps.
                                  ok:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was done. Its first group is the value, if one is wanted."
                                  fail:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was certainly not done."
                                  unknown:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it may have been done."
                                  none:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was done, and there was nothing, or another value."
                                  value:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: its first group is a value, if `ok` does not have it."
                                type: object
                                description: "The value of ${key}."
                              cas:
                                properties:
                                  command:
                                    minLength: 1
                                    type: string
                                    description: A command that does it.
                                  sh:
                                    type: boolean
                                    description: "Run the command by /bin/sh -c. Default: false."
                                  http:
                                    properties:
                                      url:
                                        minLength: 1
                                        type: string
                                        description: What is requested.
                                      method:
                                        type: string
                                        enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                        description: "The method. Default: GET."
                                      headers:
                                        additionalProperties: {type: string}
                                        type: object
                                        description: Headers of the request.
                                      body:
                                        minLength: 1
                                        type: string
                                        description: Body of the request.
                                      status:
                                        pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                        minimum: 100
                                        maximum: 599
                                        x-kubernetes-int-or-string: true
                                        description: "Statuses that are a success, one or a range. Default: 200..299."
                                    required: [url]
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: An HTTP request that does it.
                                  send:
                                    minLength: 1
                                    type: string
                                    description: Text to send to the session or connection that the client keeps.
                                  ok:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was done. Its first group is the value, if one is wanted."
                                  fail:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was certainly not done."
                                  unknown:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it may have been done."
                                  none:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was done, and there was nothing, or another value."
                                  value:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: its first group is a value, if `ok` does not have it."
                                type: object
                                description: "Set ${key} to ${value} if it is ${expect}."
                              create:
                                properties:
                                  command:
                                    minLength: 1
                                    type: string
                                    description: A command that does it.
                                  sh:
                                    type: boolean
                                    description: "Run the command by /bin/sh -c. Default: false."
                                  http:
                                    properties:
                                      url:
                                        minLength: 1
                                        type: string
                                        description: What is requested.
                                      method:
                                        type: string
                                        enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                        description: "The method. Default: GET."
                                      headers:
                                        additionalProperties: {type: string}
                                        type: object
                                        description: Headers of the request.
                                      body:
                                        minLength: 1
                                        type: string
                                        description: Body of the request.
                                      status:
                                        pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                        minimum: 100
                                        maximum: 599
                                        x-kubernetes-int-or-string: true
                                        description: "Statuses that are a success, one or a range. Default: 200..299."
                                    required: [url]
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: An HTTP request that does it.
                                  send:
                                    minLength: 1
                                    type: string
                                    description: Text to send to the session or connection that the client keeps.
                                  ok:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was done. Its first group is the value, if one is wanted."
                                  fail:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was certainly not done."
                                  unknown:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it may have been done."
                                  none:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was done, and there was nothing, or another value."
                                  value:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: its first group is a value, if `ok` does not have it."
                                type: object
                                description: "Set ${key} to ${value} if it has none."
                            required: [read, cas]
                            type: object
                            description: Operations of check cas.
                          counter:
                            properties:
                              read:
                                properties:
                                  command:
                                    minLength: 1
                                    type: string
                                    description: A command that does it.
                                  sh:
                                    type: boolean
                                    description: "Run the command by /bin/sh -c. Default: false."
                                  http:
                                    properties:
                                      url:
                                        minLength: 1
                                        type: string
                                        description: What is requested.
                                      method:
                                        type: string
                                        enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                        description: "The method. Default: GET."
                                      headers:
                                        additionalProperties: {type: string}
                                        type: object
                                        description: Headers of the request.
                                      body:
                                        minLength: 1
                                        type: string
                                        description: Body of the request.
                                      status:
                                        pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                        minimum: 100
                                        maximum: 599
                                        x-kubernetes-int-or-string: true
                                        description: "Statuses that are a success, one or a range. Default: 200..299."
                                    required: [url]
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: An HTTP request that does it.
                                  send:
                                    minLength: 1
                                    type: string
                                    description: Text to send to the session or connection that the client keeps.
                                  ok:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was done. Its first group is the value, if one is wanted."
                                  fail:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was certainly not done."
                                  unknown:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it may have been done."
                                  none:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was done, and there was nothing, or another value."
                                  value:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: its first group is a value, if `ok` does not have it."
                                type: object
                                description: The count.
                              inc:
                                properties:
                                  command:
                                    minLength: 1
                                    type: string
                                    description: A command that does it.
                                  sh:
                                    type: boolean
                                    description: "Run the command by /bin/sh -c. Default: false."
                                  http:
                                    properties:
                                      url:
                                        minLength: 1
                                        type: string
                                        description: What is requested.
                                      method:
                                        type: string
                                        enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                        description: "The method. Default: GET."
                                      headers:
                                        additionalProperties: {type: string}
                                        type: object
                                        description: Headers of the request.
                                      body:
                                        minLength: 1
                                        type: string
                                        description: Body of the request.
                                      status:
                                        pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                        minimum: 100
                                        maximum: 599
                                        x-kubernetes-int-or-string: true
                                        description: "Statuses that are a success, one or a range. Default: 200..299."
                                    required: [url]
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: An HTTP request that does it.
                                  send:
                                    minLength: 1
                                    type: string
                                    description: Text to send to the session or connection that the client keeps.
                                  ok:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was done. Its first group is the value, if one is wanted."
                                  fail:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was certainly not done."
                                  unknown:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it may have been done."
                                  none:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was done, and there was nothing, or another value."
                                  value:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: its first group is a value, if `ok` does not have it."
                                type: object
                                description: Add 1.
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
                                    description: A command that does it.
                                  sh:
                                    type: boolean
                                    description: "Run the command by /bin/sh -c. Default: false."
                                  http:
                                    properties:
                                      url:
                                        minLength: 1
                                        type: string
                                        description: What is requested.
                                      method:
                                        type: string
                                        enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                        description: "The method. Default: GET."
                                      headers:
                                        additionalProperties: {type: string}
                                        type: object
                                        description: Headers of the request.
                                      body:
                                        minLength: 1
                                        type: string
                                        description: Body of the request.
                                      status:
                                        pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                        minimum: 100
                                        maximum: 599
                                        x-kubernetes-int-or-string: true
                                        description: "Statuses that are a success, one or a range. Default: 200..299."
                                    required: [url]
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: An HTTP request that does it.
                                  send:
                                    minLength: 1
                                    type: string
                                    description: Text to send to the session or connection that the client keeps.
                                  ok:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was done. Its first group is the value, if one is wanted."
                                  fail:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was certainly not done."
                                  unknown:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it may have been done."
                                  none:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was done, and there was nothing, or another value."
                                  value:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: its first group is a value, if `ok` does not have it."
                                type: object
                                description: "Add ${value} at the end."
                              pop:
                                properties:
                                  command:
                                    minLength: 1
                                    type: string
                                    description: A command that does it.
                                  sh:
                                    type: boolean
                                    description: "Run the command by /bin/sh -c. Default: false."
                                  http:
                                    properties:
                                      url:
                                        minLength: 1
                                        type: string
                                        description: What is requested.
                                      method:
                                        type: string
                                        enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                        description: "The method. Default: GET."
                                      headers:
                                        additionalProperties: {type: string}
                                        type: object
                                        description: Headers of the request.
                                      body:
                                        minLength: 1
                                        type: string
                                        description: Body of the request.
                                      status:
                                        pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                        minimum: 100
                                        maximum: 599
                                        x-kubernetes-int-or-string: true
                                        description: "Statuses that are a success, one or a range. Default: 200..299."
                                    required: [url]
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: An HTTP request that does it.
                                  send:
                                    minLength: 1
                                    type: string
                                    description: Text to send to the session or connection that the client keeps.
                                  ok:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was done. Its first group is the value, if one is wanted."
                                  fail:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was certainly not done."
                                  unknown:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it may have been done."
                                  none:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was done, and there was nothing, or another value."
                                  value:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: its first group is a value, if `ok` does not have it."
                                type: object
                                description: Take the first value.
                              list:
                                properties:
                                  command:
                                    minLength: 1
                                    type: string
                                    description: A command that does it.
                                  sh:
                                    type: boolean
                                    description: "Run the command by /bin/sh -c. Default: false."
                                  http:
                                    properties:
                                      url:
                                        minLength: 1
                                        type: string
                                        description: What is requested.
                                      method:
                                        type: string
                                        enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                        description: "The method. Default: GET."
                                      headers:
                                        additionalProperties: {type: string}
                                        type: object
                                        description: Headers of the request.
                                      body:
                                        minLength: 1
                                        type: string
                                        description: Body of the request.
                                      status:
                                        pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                        minimum: 100
                                        maximum: 599
                                        x-kubernetes-int-or-string: true
                                        description: "Statuses that are a success, one or a range. Default: 200..299."
                                    required: [url]
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: An HTTP request that does it.
                                  send:
                                    minLength: 1
                                    type: string
                                    description: Text to send to the session or connection that the client keeps.
                                  ok:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was done. Its first group is the value, if one is wanted."
                                  fail:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was certainly not done."
                                  unknown:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it may have been done."
                                  none:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was done, and there was nothing, or another value."
                                  value:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: its first group is a value, if `ok` does not have it."
                                type: object
                                description: "All values that are left, at the end. Without it, `pop` takes them until there is none."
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
                                    description: A command that does it.
                                  sh:
                                    type: boolean
                                    description: "Run the command by /bin/sh -c. Default: false."
                                  http:
                                    properties:
                                      url:
                                        minLength: 1
                                        type: string
                                        description: What is requested.
                                      method:
                                        type: string
                                        enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                        description: "The method. Default: GET."
                                      headers:
                                        additionalProperties: {type: string}
                                        type: object
                                        description: Headers of the request.
                                      body:
                                        minLength: 1
                                        type: string
                                        description: Body of the request.
                                      status:
                                        pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                        minimum: 100
                                        maximum: 599
                                        x-kubernetes-int-or-string: true
                                        description: "Statuses that are a success, one or a range. Default: 200..299."
                                    required: [url]
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: An HTTP request that does it.
                                  send:
                                    minLength: 1
                                    type: string
                                    description: Text to send to the session or connection that the client keeps.
                                  ok:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was done. Its first group is the value, if one is wanted."
                                  fail:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was certainly not done."
                                  unknown:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it may have been done."
                                  none:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was done, and there was nothing, or another value."
                                  value:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: its first group is a value, if `ok` does not have it."
                                type: object
                                description: "Take the lock for ${lease_ms}. The value is the fencing token."
                              release:
                                properties:
                                  command:
                                    minLength: 1
                                    type: string
                                    description: A command that does it.
                                  sh:
                                    type: boolean
                                    description: "Run the command by /bin/sh -c. Default: false."
                                  http:
                                    properties:
                                      url:
                                        minLength: 1
                                        type: string
                                        description: What is requested.
                                      method:
                                        type: string
                                        enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                        description: "The method. Default: GET."
                                      headers:
                                        additionalProperties: {type: string}
                                        type: object
                                        description: Headers of the request.
                                      body:
                                        minLength: 1
                                        type: string
                                        description: Body of the request.
                                      status:
                                        pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                        minimum: 100
                                        maximum: 599
                                        x-kubernetes-int-or-string: true
                                        description: "Statuses that are a success, one or a range. Default: 200..299."
                                    required: [url]
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: An HTTP request that does it.
                                  send:
                                    minLength: 1
                                    type: string
                                    description: Text to send to the session or connection that the client keeps.
                                  ok:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was done. Its first group is the value, if one is wanted."
                                  fail:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was certainly not done."
                                  unknown:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it may have been done."
                                  none:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: it was done, and there was nothing, or another value."
                                  value:
                                    minLength: 1
                                    type: string
                                    description: "A line that matches this regular expression means: its first group is a value, if `ok` does not have it."
                                type: object
                                description: Give it back.
                            required: [acquire, release]
                            type: object
                            description: Operations of check lock.
                        type: object
                        description: "How clients use it: the operations of one or more checks."
                    required: [name]
                    type: object
                  type: array
                  description: "Systems that chaos does not know: how to ask for their role and how to use them."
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
                        description: Its name.
                      run:
                        type: string
                        enum: [serial, parallel, wait, check, task]
                        description: "`serial` and `parallel` run their parts. `wait` lasts for its time, and `check` until the probe with its name has passed or failed. `task` is only in a Workflow."
                      in:
                        minLength: 1
                        type: string
                        description: The step that it is a part of. All but the first step are parts.
                      for:
                        pattern: "^ *(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h)) *$"
                        minimum: 0
                        maximum: 0
                        x-kubernetes-int-or-string: true
                        description: How long it lasts at most.
                      must_pass:
                        type: boolean
                        description: "Of a check: nothing follows it if it has failed. Default: false."
                      when:
                        minLength: 1
                        type: string
                        description: "Of a part of a task: it runs only with this result."
                      template:
                        minLength: 1
                        type: string
                        description: "Of a task: its template in the Workflow."
                    required: [name, run]
                    type: object
                  type: array
                  description: "Steps whose times depend on what happens. Faults begin `after: {step: NAME}`."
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
                        description: Its name in reports.
                      from:
                        minItems: 1
                        maxItems: 4096
                        properties:
                          random:
                            minimum: 1
                            maximum: 4096
                            type: integer
                            description: "How many endpoints to draw, under the seed. With `role: follower`: how many of the followers."
                          of:
                            minItems: 1
                            maxItems: 4096
                            minLength: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: Which endpoints to draw from.
                          role:
                            minLength: 1
                            type: string
                            enum: [leader, holder, follower]
                            description: "Instead of a random choice: the endpoints that have this role when the fault begins. `observe: roles:` must include them."
                          resource:
                            minLength: 1
                            type: string
                            description: "With `role`: the resource in which an endpoint has the role. Needed if several are observed."
                          follow:
                            type: boolean
                            description: "With `role`: if another endpoint gets the role during the fault, the fault moves to that endpoint. Default: false."
                        pattern: "^[A-Za-z0-9][A-Za-z0-9_.-]*$"
                        x-kubernetes-preserve-unknown-fields: true
                        description: "Endpoints that send; without it, everyone."
                      to:
                        minItems: 1
                        maxItems: 4096
                        properties:
                          random:
                            minimum: 1
                            maximum: 4096
                            type: integer
                            description: "How many endpoints to draw, under the seed. With `role: follower`: how many of the followers."
                          of:
                            minItems: 1
                            maxItems: 4096
                            minLength: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: Which endpoints to draw from.
                          role:
                            minLength: 1
                            type: string
                            enum: [leader, holder, follower]
                            description: "Instead of a random choice: the endpoints that have this role when the fault begins. `observe: roles:` must include them."
                          resource:
                            minLength: 1
                            type: string
                            description: "With `role`: the resource in which an endpoint has the role. Needed if several are observed."
                          follow:
                            type: boolean
                            description: "With `role`: if another endpoint gets the role during the fault, the fault moves to that endpoint. Default: false."
                        pattern: "^[A-Za-z0-9][A-Za-z0-9_.-]*$"
                        x-kubernetes-preserve-unknown-fields: true
                        description: "Endpoints that receive; without it, everyone."
                      direction:
                        type: string
                        enum: [to, from, both]
                        description: "Which way: packets to `to`, packets from there, or both. Default: to."
                      except:
                        minItems: 1
                        maxItems: 4096
                        properties:
                          random:
                            minimum: 1
                            maximum: 4096
                            type: integer
                            description: "How many endpoints to draw, under the seed. With `role: follower`: how many of the followers."
                          of:
                            minItems: 1
                            maxItems: 4096
                            minLength: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: Which endpoints to draw from.
                          role:
                            minLength: 1
                            type: string
                            enum: [leader, holder, follower]
                            description: "Instead of a random choice: the endpoints that have this role when the fault begins. `observe: roles:` must include them."
                          resource:
                            minLength: 1
                            type: string
                            description: "With `role`: the resource in which an endpoint has the role. Needed if several are observed."
                          follow:
                            type: boolean
                            description: "With `role`: if another endpoint gets the role during the fault, the fault moves to that endpoint. Default: false."
                        pattern: "^[A-Za-z0-9][A-Za-z0-9_.-]*$"
                        x-kubernetes-preserve-unknown-fields: true
                        description: "Endpoints that the fault spares: packets from and to them."
                      at:
                        pattern: "^ *(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h)) *$"
                        minimum: 0
                        maximum: 0
                        x-kubernetes-int-or-string: true
                        description: "When it begins, from the start of the run. With `after`, when it begins to wait for the event."
                      after:
                        properties:
                          leader_change:
                            minLength: 1
                            type: string
                            description: "Another node leads this resource of `observe: roles:`."
                          writes:
                            minimum: 1
                            maximum: 4294967295
                            type: integer
                            description: Clients have got answers to this many writes or requests.
                          packets:
                            minimum: 1
                            maximum: 4294967295
                            type: integer
                            description: This many packets have passed between the endpoints of the fault. The fault already acts on the next packet.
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
                                description: "Ports of services, on either side."
                              not:
                                properties:
                                  ports:
                                    minItems: 1
                                    maxItems: 64
                                    pattern: "^[0-9]+(-[0-9]+)?$"
                                    minimum: 1
                                    maximum: 65535
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: "Ports of services, on either side."
                                type: object
                                description: All packets except those on these ports. Packets without ports are included.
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
                                description: "TCP flags that are set, or clear with `!`: fin, syn, rst, psh, ack, urg."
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
                                description: "TCP packets that open a connection, from the side that opens it (new), or those of open ones (established)."
                              connections:
                                pattern: "^(existing|[0-9.]+ *%?)$"
                                minimum: 0
                                maximum: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: "Only this share of the connections, drawn once for each; or `existing`: the TCP connections that are open when the fault begins."
                              after:
                                pattern: "^ *[0-9]+(\\.[0-9]+)? ?(([kKmMgG][iI]?)?([bB]([iI][tT])?)?)(\\.\\.[0-9]+(\\.[0-9]+)? ?(([kKmMgG][iI]?)?([bB]([iI][tT])?)?))? *$"
                                minimum: 0
                                x-kubernetes-int-or-string: true
                                description: "Of each TCP connection, only what follows after this many bytes in this direction."
                              http:
                                properties:
                                  method: {minLength: 1, type: string, description: The method.}
                                  path:
                                    minLength: 1
                                    type: string
                                    description: "The path without its query; `*` stands for any text."
                                  header:
                                    minLength: 1
                                    type: string
                                    description: "A header by its name, or with its value; a `*` at the end stands for any text."
                                pattern: "^([A-Z]+|([A-Z]+ )?[/*h][^ ?#]*( .+)?)$"
                                x-kubernetes-preserve-unknown-fields: true
                                description: "Cleartext HTTP/1.1: only the requests that fit, with their answers. In short \"GET /api/*\", and a header behind it."
                              requests:
                                pattern: "^ *[0-9]+(\\.[0-9]+)? ?%?(\\.\\.[0-9]+(\\.[0-9]+)? ?%?)? *$"
                                minimum: 0
                                maximum: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: "Only this share of the HTTP requests, drawn once for each."
                              nth:
                                minimum: 1
                                maximum: 4294967295
                                type: integer
                                description: "Of the packets that match, only each Nth."
                              first:
                                minimum: 1
                                maximum: 4294967295
                                type: integer
                                description: "Of the packets that match, only the first N when the fault begins."
                            type: object
                            description: "With `packets`: only these."
                          fault:
                            minLength: 1
                            type: string
                            description: "Another fault, which stands before this one, has ended."
                          ends:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "With `fault`: how long after its end."
                          begins:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "With `fault`: how long after its beginning, instead of its end."
                          step:
                            minLength: 1
                            type: string
                            description: "This step of `steps` has begun. The fault ends with it."
                          wait:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "With the other events: how long after them."
                          within:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "The event counts only within this time from `at`. Without it, to the end of the run."
                        type: object
                        description: "The fault begins after an event, which counts from `at` on."
                      for:
                        pattern: "^ *(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h)) *$"
                        minimum: 0
                        maximum: 0
                        x-kubernetes-int-or-string: true
                        description: "How long it lasts; without it, to the end of the run."
                      every:
                        pattern: "^ *(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h)) *$"
                        minimum: 0
                        maximum: 0
                        x-kubernetes-int-or-string: true
                        description: "Time from one beginning to the next, if it shall repeat."
                      times:
                        minimum: 1
                        maximum: 100000
                        type: integer
                        description: "How often it repeats; without it, to the end of the run."
                      flap:
                        properties:
                          down:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h))(\\.\\.(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h)))? *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "How long the fault is active each time: a time, or a range from which a random time is drawn."
                          up:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h))(\\.\\.(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h)))? *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "How long the fault is not active in between: a time or a range."
                        required: [down, up]
                        type: object
                        description: The fault goes on and off at random times.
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
                            description: "Ports of services, on either side."
                          not:
                            properties:
                              ports:
                                minItems: 1
                                maxItems: 64
                                pattern: "^[0-9]+(-[0-9]+)?$"
                                minimum: 1
                                maximum: 65535
                                x-kubernetes-preserve-unknown-fields: true
                                description: "Ports of services, on either side."
                            type: object
                            description: All packets except those on these ports. Packets without ports are included.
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
                            description: "TCP flags that are set, or clear with `!`: fin, syn, rst, psh, ack, urg."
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
                            description: "TCP packets that open a connection, from the side that opens it (new), or those of open ones (established)."
                          connections:
                            pattern: "^(existing|[0-9.]+ *%?)$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Only this share of the connections, drawn once for each; or `existing`: the TCP connections that are open when the fault begins."
                          after:
                            pattern: "^ *[0-9]+(\\.[0-9]+)? ?(([kKmMgG][iI]?)?([bB]([iI][tT])?)?)(\\.\\.[0-9]+(\\.[0-9]+)? ?(([kKmMgG][iI]?)?([bB]([iI][tT])?)?))? *$"
                            minimum: 0
                            x-kubernetes-int-or-string: true
                            description: "Of each TCP connection, only what follows after this many bytes in this direction."
                          http:
                            properties:
                              method: {minLength: 1, type: string, description: The method.}
                              path:
                                minLength: 1
                                type: string
                                description: "The path without its query; `*` stands for any text."
                              header:
                                minLength: 1
                                type: string
                                description: "A header by its name, or with its value; a `*` at the end stands for any text."
                            pattern: "^([A-Z]+|([A-Z]+ )?[/*h][^ ?#]*( .+)?)$"
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Cleartext HTTP/1.1: only the requests that fit, with their answers. In short \"GET /api/*\", and a header behind it."
                          requests:
                            pattern: "^ *[0-9]+(\\.[0-9]+)? ?%?(\\.\\.[0-9]+(\\.[0-9]+)? ?%?)? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Only this share of the HTTP requests, drawn once for each."
                          nth:
                            minimum: 1
                            maximum: 4294967295
                            type: integer
                            description: "Of the packets that match, only each Nth."
                          first:
                            minimum: 1
                            maximum: 4294967295
                            type: integer
                            description: "Of the packets that match, only the first N when the fault begins."
                        type: object
                        description: "Which packets the fault touches; all if there is none."
                      only_if:
                        properties:
                          endpoint:
                            minLength: 1
                            type: string
                            description: The server that must have the role.
                          role:
                            type: string
                            enum: [leader, holder, follower]
                            description: The role.
                          resource:
                            minLength: 1
                            type: string
                            description: "The resource of `observe: roles:` in which it must have the role."
                          follow:
                            type: boolean
                            description: "Within its time, the fault is active whenever the endpoint has the role. Default: false."
                        required: [endpoint, role, resource]
                        type: object
                        description: The fault begins only if an endpoint has a role at that time.
                      ramp:
                        pattern: "^ *(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h)) *$"
                        minimum: 0
                        maximum: 0
                        x-kubernetes-int-or-string: true
                        description: "How long values written as A..B take from A to B; without it, as long as `for`."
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
                                description: "How many endpoints to draw, under the seed. With `role: follower`: how many of the followers."
                              of:
                                minItems: 1
                                maxItems: 4096
                                minLength: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: Which endpoints to draw from.
                              role:
                                minLength: 1
                                type: string
                                enum: [leader, holder, follower]
                                description: "Instead of a random choice: the endpoints that have this role when the fault begins. `observe: roles:` must include them."
                              resource:
                                minLength: 1
                                type: string
                                description: "With `role`: the resource in which an endpoint has the role. Needed if several are observed."
                              follow:
                                type: boolean
                                description: "With `role`: if another endpoint gets the role during the fault, the fault moves to that endpoint. Default: false."
                            pattern: "^[A-Za-z0-9][A-Za-z0-9_.-]*$"
                            x-kubernetes-preserve-unknown-fields: true
                            description: These endpoints reach nobody else.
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
                                  description: "How many endpoints to draw, under the seed. With `role: follower`: how many of the followers."
                                of:
                                  minItems: 1
                                  maxItems: 4096
                                  minLength: 1
                                  x-kubernetes-preserve-unknown-fields: true
                                  description: Which endpoints to draw from.
                                role:
                                  minLength: 1
                                  type: string
                                  enum: [leader, holder, follower]
                                  description: "Instead of a random choice: the endpoints that have this role when the fault begins. `observe: roles:` must include them."
                                resource:
                                  minLength: 1
                                  type: string
                                  description: "With `role`: the resource in which an endpoint has the role. Needed if several are observed."
                                follow:
                                  type: boolean
                                  description: "With `role`: if another endpoint gets the role during the fault, the fault moves to that endpoint. Default: false."
                              pattern: "^[A-Za-z0-9][A-Za-z0-9_.-]*$"
                              x-kubernetes-preserve-unknown-fields: true
                            type: array
                            description: Two sets that do not reach each other.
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
                                  description: "How many endpoints to draw, under the seed. With `role: follower`: how many of the followers."
                                of:
                                  minItems: 1
                                  maxItems: 4096
                                  minLength: 1
                                  x-kubernetes-preserve-unknown-fields: true
                                  description: Which endpoints to draw from.
                                role:
                                  minLength: 1
                                  type: string
                                  enum: [leader, holder, follower]
                                  description: "Instead of a random choice: the endpoints that have this role when the fault begins. `observe: roles:` must include them."
                                resource:
                                  minLength: 1
                                  type: string
                                  description: "With `role`: the resource in which an endpoint has the role. Needed if several are observed."
                                follow:
                                  type: boolean
                                  description: "With `role`: if another endpoint gets the role during the fault, the fault moves to that endpoint. Default: false."
                              pattern: "^[A-Za-z0-9][A-Za-z0-9_.-]*$"
                              x-kubernetes-preserve-unknown-fields: true
                            type: array
                            description: Sets that do not reach each other.
                          bridge:
                            minItems: 1
                            maxItems: 4096
                            properties:
                              random:
                                minimum: 1
                                maximum: 4096
                                type: integer
                                description: "How many endpoints to draw, under the seed. With `role: follower`: how many of the followers."
                              of:
                                minItems: 1
                                maxItems: 4096
                                minLength: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: Which endpoints to draw from.
                              role:
                                minLength: 1
                                type: string
                                enum: [leader, holder, follower]
                                description: "Instead of a random choice: the endpoints that have this role when the fault begins. `observe: roles:` must include them."
                              resource:
                                minLength: 1
                                type: string
                                description: "With `role`: the resource in which an endpoint has the role. Needed if several are observed."
                              follow:
                                type: boolean
                                description: "With `role`: if another endpoint gets the role during the fault, the fault moves to that endpoint. Default: false."
                            pattern: "^[A-Za-z0-9][A-Za-z0-9_.-]*$"
                            x-kubernetes-preserve-unknown-fields: true
                            description: These endpoints reach all others. The others form two halves that do not reach each other.
                          majorities_ring:
                            minItems: 1
                            maxItems: 4096
                            properties:
                              random:
                                minimum: 1
                                maximum: 4096
                                type: integer
                                description: "How many endpoints to draw, under the seed. With `role: follower`: how many of the followers."
                              of:
                                minItems: 1
                                maxItems: 4096
                                minLength: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: Which endpoints to draw from.
                              role:
                                minLength: 1
                                type: string
                                enum: [leader, holder, follower]
                                description: "Instead of a random choice: the endpoints that have this role when the fault begins. `observe: roles:` must include them."
                              resource:
                                minLength: 1
                                type: string
                                description: "With `role`: the resource in which an endpoint has the role. Needed if several are observed."
                              follow:
                                type: boolean
                                description: "With `role`: if another endpoint gets the role during the fault, the fault moves to that endpoint. Default: false."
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
                                    description: "How many endpoints to draw, under the seed. With `role: follower`: how many of the followers."
                                  of:
                                    minItems: 1
                                    maxItems: 4096
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: Which endpoints to draw from.
                                  role:
                                    minLength: 1
                                    type: string
                                    enum: [leader, holder, follower]
                                    description: "Instead of a random choice: the endpoints that have this role when the fault begins. `observe: roles:` must include them."
                                  resource:
                                    minLength: 1
                                    type: string
                                    description: "With `role`: the resource in which an endpoint has the role. Needed if several are observed."
                                  follow:
                                    type: boolean
                                    description: "With `role`: if another endpoint gets the role during the fault, the fault moves to that endpoint. Default: false."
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
                                    description: "How many endpoints to draw, under the seed. With `role: follower`: how many of the followers."
                                  of:
                                    minItems: 1
                                    maxItems: 4096
                                    minLength: 1
                                    x-kubernetes-preserve-unknown-fields: true
                                    description: Which endpoints to draw from.
                                  role:
                                    minLength: 1
                                    type: string
                                    enum: [leader, holder, follower]
                                    description: "Instead of a random choice: the endpoints that have this role when the fault begins. `observe: roles:` must include them."
                                  resource:
                                    minLength: 1
                                    type: string
                                    description: "With `role`: the resource in which an endpoint has the role. Needed if several are observed."
                                  follow:
                                    type: boolean
                                    description: "With `role`: if another endpoint gets the role during the fault, the fault moves to that endpoint. Default: false."
                                pattern: "^[A-Za-z0-9][A-Za-z0-9_.-]*$"
                                x-kubernetes-preserve-unknown-fields: true
                                description: Endpoints that do not get these packets.
                            required: [from, to]
                            type: object
                            description: "One way is cut, the way back is open."
                          of:
                            minItems: 1
                            maxItems: 4096
                            properties:
                              random:
                                minimum: 1
                                maximum: 4096
                                type: integer
                                description: "How many endpoints to draw, under the seed. With `role: follower`: how many of the followers."
                              of:
                                minItems: 1
                                maxItems: 4096
                                minLength: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: Which endpoints to draw from.
                              role:
                                minLength: 1
                                type: string
                                enum: [leader, holder, follower]
                                description: "Instead of a random choice: the endpoints that have this role when the fault begins. `observe: roles:` must include them."
                              resource:
                                minLength: 1
                                type: string
                                description: "With `role`: the resource in which an endpoint has the role. Needed if several are observed."
                              follow:
                                type: boolean
                                description: "With `role`: if another endpoint gets the role during the fault, the fault moves to that endpoint. Default: false."
                            pattern: "^[A-Za-z0-9][A-Za-z0-9_.-]*$"
                            x-kubernetes-preserve-unknown-fields: true
                            description: "With `bridge`: the endpoints that it divides."
                          l2:
                            type: boolean
                            description: "Drop ARP and neighbour discovery too, as if a cable was pulled out. Default: false."
                        type: object
                        description: Endpoints do not reach each other.
                      duplicate:
                        properties:
                          probability:
                            pattern: "^ *[0-9]+(\\.[0-9]+)? ?%?(\\.\\.[0-9]+(\\.[0-9]+)? ?%?)? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: Share of the packets that are sent twice.
                          correlation:
                            pattern: "^ *[0-9]+(\\.[0-9]+)? ?%? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Correlation with the packet before it. Default: 0%."
                        required: [probability]
                        pattern: "^ *[0-9]+(\\.[0-9]+)? ?%?(\\.\\.[0-9]+(\\.[0-9]+)? ?%?)? *$"
                        minimum: 0
                        maximum: 1
                        x-kubernetes-preserve-unknown-fields: true
                        description: Packets arrive twice.
                      reset:
                        properties:
                          probability:
                            pattern: "^ *[0-9]+(\\.[0-9]+)? ?%?(\\.\\.[0-9]+(\\.[0-9]+)? ?%?)? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Share of the TCP connections that are reset. Default: 100%."
                          ends:
                            type: string
                            enum: [both, sender, receiver]
                            description: "Which ends of the connection get the reset. Default: both."
                          per:
                            type: string
                            enum: [connection, packet]
                            description: "Whether the probability is drawn once for each connection, or for each packet. Default: connection."
                        pattern: "^ *[0-9]+(\\.[0-9]+)? ?%?(\\.\\.[0-9]+(\\.[0-9]+)? ?%?)? *$"
                        minimum: 0
                        maximum: 1
                        x-kubernetes-preserve-unknown-fields: true
                        description: "TCP connections end with a reset (RST)."
                      reject:
                        properties:
                          probability:
                            pattern: "^ *[0-9]+(\\.[0-9]+)? ?%?(\\.\\.[0-9]+(\\.[0-9]+)? ?%?)? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Share of the packets that are rejected. Default: 100%."
                          with:
                            type: string
                            enum: [port, host, net, prohibited]
                            description: "What the ICMP error calls unreachable. Default: port."
                        pattern: "^ *[0-9]+(\\.[0-9]+)? ?%?(\\.\\.[0-9]+(\\.[0-9]+)? ?%?)? *$"
                        minimum: 0
                        maximum: 1
                        x-kubernetes-preserve-unknown-fields: true
                        description: Packets are dropped and answered with an ICMP error.
                      mtu:
                        properties:
                          size:
                            pattern: "^ *[0-9]+(\\.[0-9]+)? ?(([kKmMgG][iI]?)?([bB]([iI][tT])?)?)(\\.\\.[0-9]+(\\.[0-9]+)? ?(([kKmMgG][iI]?)?([bB]([iI][tT])?)?))? *$"
                            minimum: 68
                            maximum: 65535
                            x-kubernetes-int-or-string: true
                            description: Length of the longest IP packet that passes.
                          icmp:
                            type: boolean
                            description: "Tell the sender by ICMP; without it, long packets vanish (a black hole). Default: false."
                        required: [size]
                        pattern: "^ *[0-9]+(\\.[0-9]+)? ?(([kKmMgG][iI]?)?([bB]([iI][tT])?)?)(\\.\\.[0-9]+(\\.[0-9]+)? ?(([kKmMgG][iI]?)?([bB]([iI][tT])?)?))? *$"
                        minimum: 68
                        maximum: 65535
                        x-kubernetes-preserve-unknown-fields: true
                        description: Packets that are too long are dropped.
                      loss:
                        properties:
                          probability:
                            pattern: "^ *[0-9]+(\\.[0-9]+)? ?%?(\\.\\.[0-9]+(\\.[0-9]+)? ?%?)? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: Share of the packets that are lost.
                          correlation:
                            pattern: "^ *[0-9]+(\\.[0-9]+)? ?%? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Correlation with the packet before it. Default: 0%."
                          burst:
                            pattern: "^ *[0-9]+(\\.[0-9]+)?(\\.\\.[0-9]+(\\.[0-9]+)?)? *$"
                            minimum: 1
                            maximum: 1000000
                            x-kubernetes-preserve-unknown-fields: true
                            description: Mean length of the bursts in which packets are lost.
                          gemodel:
                            properties:
                              p:
                                pattern: "^ *[0-9]+(\\.[0-9]+)? ?%?(\\.\\.[0-9]+(\\.[0-9]+)? ?%?)? *$"
                                minimum: 0
                                maximum: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: "Probability to go from the good state to the bad one, for each packet."
                              r:
                                pattern: "^ *[0-9]+(\\.[0-9]+)? ?%?(\\.\\.[0-9]+(\\.[0-9]+)? ?%?)? *$"
                                minimum: 0
                                maximum: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: "Probability to go from the bad state to the good one, for each packet."
                              h:
                                pattern: "^ *[0-9]+(\\.[0-9]+)? ?%?(\\.\\.[0-9]+(\\.[0-9]+)? ?%?)? *$"
                                minimum: 0
                                maximum: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: "Share of the packets that are delivered in the bad state. Default: 0%."
                              k:
                                pattern: "^ *[0-9]+(\\.[0-9]+)? ?%?(\\.\\.[0-9]+(\\.[0-9]+)? ?%?)? *$"
                                minimum: 0
                                maximum: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: "Share of the packets that are delivered in the good state. Default: 100%."
                            required: [p, r]
                            type: object
                            description: Losses by a Gilbert-Elliott model with a good and a bad state.
                          p:
                            pattern: "^ *[0-9]+(\\.[0-9]+)? ?%?(\\.\\.[0-9]+(\\.[0-9]+)? ?%?)? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: The same as gemodel.p.
                          r:
                            pattern: "^ *[0-9]+(\\.[0-9]+)? ?%?(\\.\\.[0-9]+(\\.[0-9]+)? ?%?)? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: The same as gemodel.r.
                          h:
                            pattern: "^ *[0-9]+(\\.[0-9]+)? ?%?(\\.\\.[0-9]+(\\.[0-9]+)? ?%?)? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: The same as gemodel.h.
                          k:
                            pattern: "^ *[0-9]+(\\.[0-9]+)? ?%?(\\.\\.[0-9]+(\\.[0-9]+)? ?%?)? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: The same as gemodel.k.
                          state:
                            properties:
                              p13:
                                pattern: "^ *[0-9]+(\\.[0-9]+)? ?%?(\\.\\.[0-9]+(\\.[0-9]+)? ?%?)? *$"
                                minimum: 0
                                maximum: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: "From state 1 (delivered) to state 3 (a burst of losses)."
                              p31:
                                pattern: "^ *[0-9]+(\\.[0-9]+)? ?%?(\\.\\.[0-9]+(\\.[0-9]+)? ?%?)? *$"
                                minimum: 0
                                maximum: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: "From state 3 (a burst of losses) to state 1 (delivered)."
                              p32:
                                pattern: "^ *[0-9]+(\\.[0-9]+)? ?%?(\\.\\.[0-9]+(\\.[0-9]+)? ?%?)? *$"
                                minimum: 0
                                maximum: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: "From state 3 (a burst of losses) to state 2 (delivered in a burst). Default: 0%."
                              p23:
                                pattern: "^ *[0-9]+(\\.[0-9]+)? ?%?(\\.\\.[0-9]+(\\.[0-9]+)? ?%?)? *$"
                                minimum: 0
                                maximum: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: "From state 2 (delivered in a burst) to state 3 (a burst of losses). Default: 100%."
                              p14:
                                pattern: "^ *[0-9]+(\\.[0-9]+)? ?%?(\\.\\.[0-9]+(\\.[0-9]+)? ?%?)? *$"
                                minimum: 0
                                maximum: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: "From state 1 (delivered) to state 4 (one packet lost). Default: 0%."
                            required: [p13, p31]
                            type: object
                            description: "Losses by netem's model of four states."
                          every:
                            minimum: 1
                            maximum: 4294967295
                            type: integer
                            description: Every Nth packet of an edge is lost.
                          first:
                            minimum: 1
                            maximum: 4294967295
                            type: integer
                            description: The first N packets of an edge are lost when the fault begins.
                        pattern: "^ *[0-9]+(\\.[0-9]+)? ?%?(\\.\\.[0-9]+(\\.[0-9]+)? ?%?)? *$"
                        minimum: 0
                        maximum: 1
                        x-kubernetes-preserve-unknown-fields: true
                        description: Packets are lost.
                      corrupt:
                        properties:
                          probability:
                            pattern: "^ *[0-9]+(\\.[0-9]+)? ?%?(\\.\\.[0-9]+(\\.[0-9]+)? ?%?)? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: Share of the packets in which a bit is changed.
                          correlation:
                            pattern: "^ *[0-9]+(\\.[0-9]+)? ?%? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Correlation with the packet before it. Default: 0%."
                          kind:
                            type: string
                            enum: [detected, silent]
                            description: "Whether the checksum shows it (detected) or applications see it (silent). Default: detected."
                        required: [probability]
                        pattern: "^ *[0-9]+(\\.[0-9]+)? ?%?(\\.\\.[0-9]+(\\.[0-9]+)? ?%?)? *$"
                        minimum: 0
                        maximum: 1
                        x-kubernetes-preserve-unknown-fields: true
                        description: A bit of a packet changes.
                      ecn:
                        properties:
                          probability:
                            pattern: "^ *[0-9]+(\\.[0-9]+)? ?%?(\\.\\.[0-9]+(\\.[0-9]+)? ?%?)? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Share of the ECN-capable packets that are marked. Default: 100%."
                        pattern: "^ *[0-9]+(\\.[0-9]+)? ?%?(\\.\\.[0-9]+(\\.[0-9]+)? ?%?)? *$"
                        minimum: 0
                        maximum: 1
                        x-kubernetes-preserve-unknown-fields: true
                        description: ECN-capable packets are marked as by a congested router.
                      ttl:
                        properties:
                          hops:
                            pattern: "^ *[0-9]+(\\.[0-9]+)?(\\.\\.[0-9]+(\\.[0-9]+)?)? *$"
                            minimum: 1
                            maximum: 255
                            x-kubernetes-preserve-unknown-fields: true
                            description: "The TTL that packets get: how many hops they still go."
                        required: [hops]
                        pattern: "^ *[0-9]+(\\.[0-9]+)?(\\.\\.[0-9]+(\\.[0-9]+)?)? *$"
                        minimum: 1
                        maximum: 255
                        x-kubernetes-preserve-unknown-fields: true
                        description: "Packets get another TTL, or IPv6 hop limit."
                      rate:
                        properties:
                          bandwidth:
                            pattern: "^ *[0-9]+(\\.[0-9]+)? ?([kKmMgGtT][iI]?)?([bB][iI][tT]|[bB][pP][sS])(\\.\\.[0-9]+(\\.[0-9]+)? ?([kKmMgGtT][iI]?)?([bB][iI][tT]|[bB][pP][sS]))? *$"
                            type: string
                            description: Bits a second that pass.
                          burst:
                            pattern: "^ *[0-9]+(\\.[0-9]+)? ?(([kKmMgG][iI]?)?([bB]([iI][tT])?)?)(\\.\\.[0-9]+(\\.[0-9]+)? ?(([kKmMgG][iI]?)?([bB]([iI][tT])?)?))? *$"
                            minimum: 0
                            x-kubernetes-int-or-string: true
                            description: "How much may pass at once after a pause. Default: 0."
                          queue:
                            pattern: "^ *[0-9]+(\\.[0-9]+)? ?[a-zA-Z]* *$"
                            minimum: 0
                            x-kubernetes-int-or-string: true
                            description: "Size of the queue, in bytes or as the time that the rate needs for it. Default: 1s."
                        required: [bandwidth]
                        pattern: "^ *[0-9]+(\\.[0-9]+)? ?([kKmMgGtT][iI]?)?([bB][iI][tT]|[bB][pP][sS])(\\.\\.[0-9]+(\\.[0-9]+)? ?([kKmMgGtT][iI]?)?([bB][iI][tT]|[bB][pP][sS]))? *$"
                        x-kubernetes-preserve-unknown-fields: true
                        description: Packets wait for a link of limited bandwidth.
                      reorder:
                        properties:
                          probability:
                            pattern: "^ *[0-9]+(\\.[0-9]+)? ?%?(\\.\\.[0-9]+(\\.[0-9]+)? ?%?)? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: Share of the packets that are not delayed.
                          correlation:
                            pattern: "^ *[0-9]+(\\.[0-9]+)? ?%? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Correlation with the packet before it. Default: 0%."
                          gap:
                            minimum: 1
                            maximum: 4294967295
                            type: integer
                            description: "At most one packet in N overtakes. Default: 1."
                        required: [probability]
                        pattern: "^ *[0-9]+(\\.[0-9]+)? ?%?(\\.\\.[0-9]+(\\.[0-9]+)? ?%?)? *$"
                        minimum: 0
                        maximum: 1
                        x-kubernetes-preserve-unknown-fields: true
                        description: "Some packets overtake the others, which are delayed."
                      delay:
                        properties:
                          latency:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h))(\\.\\.(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h)))? *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: How long a packet is held.
                          jitter:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h))(\\.\\.(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h)))? *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "Spread around the latency. Default: 0s."
                          correlation:
                            pattern: "^ *[0-9]+(\\.[0-9]+)? ?%? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Correlation with the packet before it. Default: 0%."
                          distribution:
                            type: string
                            enum: [uniform, normal, pareto, paretonormal, table]
                            description: "Distribution of the jitter. Default: uniform."
                          table:
                            minLength: 1
                            type: string
                            description: "File with a distribution in netem's .dist format."
                          order:
                            type: string
                            enum: [free, keep]
                            description: "Whether jitter may reorder packets (free) or not (keep). Default: free."
                          matrix:
                            additionalProperties: {x-kubernetes-preserve-unknown-fields: true}
                            type: object
                            description: "Instead of `latency`, `from` and `to`: the latency from each endpoint to each other one. If only one direction is given, it applies to both. A latency from an endpoint to itself applies between its members."
                        pattern: "^ *(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h))(\\.\\.(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h)))? *$"
                        minimum: 0
                        maximum: 0
                        x-kubernetes-preserve-unknown-fields: true
                        description: Packets arrive later.
                      dns:
                        properties:
                          name:
                            minLength: 1
                            type: string
                            description: "The name that is asked for; `*` stands for any text. With search domains, `db` is asked for as db.example.org first. Queries in TLS or HTTPS are not seen."
                          answer:
                            pattern: "^(timeout|nxdomain|servfail|refused|[0-9a-fA-F.:]+)$"
                            minLength: 1
                            type: string
                            description: "What the client gets instead of the server's answer: nothing (timeout), an error, or an address."
                          delay:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "Delay of the answer. Without `answer`, the query is delayed by this time."
                        required: [name]
                        minLength: 1
                        x-kubernetes-preserve-unknown-fields: true
                        description: "DNS queries for some names get a wrong, a late or no answer; all types of this fault apply to these queries only."
                      pause:
                        properties:
                          process:
                            minLength: 1
                            maxLength: 255
                            type: string
                            description: "Only processes with this name. Without it, all."
                          container:
                            minLength: 1
                            maxLength: 63
                            type: string
                            description: "Only processes of this container of a pod. Without it, of all."
                        minLength: 1
                        maxLength: 255
                        x-kubernetes-preserve-unknown-fields: true
                        description: "Processes are paused. They continue at the end, also when chaos is killed. A process that is being debugged cannot be paused."
                      kill:
                        properties:
                          process:
                            minLength: 1
                            maxLength: 255
                            type: string
                            description: "Only processes with this name. Without it, all."
                          container:
                            minLength: 1
                            maxLength: 63
                            type: string
                            description: "Only processes of this container of a pod. Without it, of all."
                          delete:
                            type: boolean
                            description: "In a cluster: delete the pods, as `kubectl delete pod` does. Their controllers make new ones. Default: false."
                          grace:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "With `delete`: how long they may take to end. Default: 0s."
                        minLength: 1
                        maxLength: 255
                        x-kubernetes-preserve-unknown-fields: true
                        description: "Processes are killed (SIGKILL). At the end, a lab's node starts its command again, in its directory and with its data. Nothing else is started again by chaos."
                      restart:
                        properties:
                          process:
                            minLength: 1
                            maxLength: 255
                            type: string
                            description: "Only processes with this name. Without it, all."
                          container:
                            minLength: 1
                            maxLength: 63
                            type: string
                            description: "Only processes of this container of a pod. Without it, of all."
                        minLength: 1
                        maxLength: 255
                        x-kubernetes-preserve-unknown-fields: true
                        description: "A lab's node is asked to end (SIGTERM), and starts its command again at the end. Without `for`, that is after 1 s."
                      clock:
                        properties:
                          ahead:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: How far the clock jumps ahead.
                          behind:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: How far the clock jumps back.
                          fast:
                            pattern: "^ *[0-9]+(\\.[0-9]+)? ?%? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: How much too fast the clock runs.
                          slow:
                            pattern: "^ *[0-9]+(\\.[0-9]+)? ?%? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: How much too slow the clock runs.
                        pattern: "^ *(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h)) *$"
                        minimum: 0
                        maximum: 0
                        x-kubernetes-preserve-unknown-fields: true
                        description: "The wall clock of a lab's node jumps or drifts. At the end it is right again. Programs in Go and those linked statically keep the machine's clock."
                      disk:
                        properties:
                          state:
                            type: string
                            enum: [full, errors]
                            description: "What is wrong with the disk. `full`: it has no free space. `errors`: nothing can be saved, fsync() fails with EIO."
                        required: [state]
                        pattern: "^(full|errors)$"
                        x-kubernetes-preserve-unknown-fields: true
                        description: "The disk of a lab's node is full or broken, until the fault ends. `full` needs `disk: SIZE` at the node."
                    type: object
                  type: array
                  description: "What is done to packets, and when."
                observe:
                  properties:
                    capture:
                      properties:
                        snaplen:
                          minimum: 64
                          maximum: 2048
                          type: integer
                          description: "How much of each packet is written. Default: 256."
                        max:
                          pattern: "^ *[0-9]+(\\.[0-9]+)? ?(([kKmMgG][iI]?)?([bB]([iI][tT])?)?)(\\.\\.[0-9]+(\\.[0-9]+)? ?(([kKmMgG][iI]?)?([bB]([iI][tT])?)?))? *$"
                          minimum: 65536
                          maximum: 4294967296
                          x-kubernetes-int-or-string: true
                          description: "Largest size of the file. Default: 64mb."
                        endpoints:
                          minItems: 1
                          maxItems: 4096
                          minLength: 1
                          x-kubernetes-preserve-unknown-fields: true
                          description: "Whose packets are written. Without it, those of all endpoints of the faults."
                      type: object
                      description: "Write packets, with the faults that hit them, to capture.pcapng."
                    traffic:
                      properties:
                        bin:
                          pattern: "^ *(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h)) *$"
                          minimum: 0
                          maximum: 0
                          x-kubernetes-int-or-string: true
                          description: "Width of the intervals that are counted. Default: 100ms."
                      type: object
                      description: Counts of packets and bytes for each service.
                    roles:
                      minItems: 1
                      maxItems: 4096
                      items:
                        properties:
                          resource:
                            minLength: 1
                            type: string
                            description: A name for what only one node may lead.
                          system:
                            minLength: 1
                            type: string
                            description: "The system: one of `systems`, or one that `chaos help system` lists."
                          endpoints:
                            minItems: 1
                            maxItems: 4096
                            minLength: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: Endpoints whose nodes are asked.
                          port:
                            minimum: 1
                            maximum: 65535
                            type: integer
                            description: "Port of the system. Without it, its usual one."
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
                            description: "Where to ask, in place of the node's address and port."
                          ca_file:
                            minLength: 1
                            type: string
                            description: File with the certificates that a server is checked by.
                          token_file:
                            minLength: 1
                            type: string
                            description: File with the token to log in with.
                          user: {minLength: 1, type: string, description: User to log in as.}
                          token:
                            properties:
                              secretKeyRef:
                                properties:
                                  name:
                                    minLength: 1
                                    type: string
                                    description: "Name of the Secret, in the object's namespace."
                                  key:
                                    minLength: 1
                                    type: string
                                    description: Key in the Secret.
                                required: [name, key]
                                type: object
                                description: "In a cluster: the key of a Secret that has it."
                              file:
                                minLength: 1
                                type: string
                                description: "On this machine: the file that has it, in its first line."
                              env:
                                minLength: 1
                                type: string
                                description: "On this machine: the environment variable that has it."
                            pattern: "."
                            x-kubernetes-preserve-unknown-fields: true
                            description: The token to log in with.
                          password:
                            properties:
                              secretKeyRef:
                                properties:
                                  name:
                                    minLength: 1
                                    type: string
                                    description: "Name of the Secret, in the object's namespace."
                                  key:
                                    minLength: 1
                                    type: string
                                    description: Key in the Secret.
                                required: [name, key]
                                type: object
                                description: "In a cluster: the key of a Secret that has it."
                              file:
                                minLength: 1
                                type: string
                                description: "On this machine: the file that has it, in its first line."
                              env:
                                minLength: 1
                                type: string
                                description: "On this machine: the environment variable that has it."
                            pattern: "."
                            x-kubernetes-preserve-unknown-fields: true
                            description: Password of the user.
                          database: {minLength: 1, type: string, description: Database to log in to.}
                          identity:
                            minLength: 1
                            type: string
                            description: "With lease and kafka: what the system calls the node."
                          lease:
                            minLength: 1
                            type: string
                            description: "With lease: the Lease object, as NAMESPACE/NAME."
                          slot:
                            minimum: 0
                            maximum: 16383
                            type: integer
                            description: "With redis-cluster: the hash slot whose master is looked for. Default: 0."
                          every:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "Time between two questions. Default: 20ms."
                        required: [resource, system, endpoints]
                        type: object
                      type: array
                      description: "Systems whose nodes are asked, again and again, which role they have."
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
                            description: Its name in reports.
                          endpoints:
                            minItems: 1
                            maxItems: 4096
                            minLength: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: "Endpoints in which it asks. Without it, it asks from where chaos runs."
                          http:
                            properties:
                              url: {minLength: 1, type: string, description: What is requested.}
                              method:
                                type: string
                                enum: [GET, POST, PUT, DELETE, PATCH, HEAD]
                                description: "The method. Default: GET."
                              headers:
                                additionalProperties: {type: string}
                                type: object
                                description: Headers of the request.
                              body: {minLength: 1, type: string, description: Body of the request.}
                              status:
                                pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                                minimum: 100
                                maximum: 599
                                x-kubernetes-int-or-string: true
                                description: "Statuses that are a success, one or a range. Default: 200..299."
                            required: [url]
                            minLength: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: An HTTP request that does it.
                          command:
                            minLength: 1
                            type: string
                            description: A command. Its exit status 0 is a good answer. Not in a cluster.
                          sh:
                            type: boolean
                            description: "Run the command by /bin/sh -c. Default: false."
                          ok:
                            minLength: 1
                            type: string
                            description: Regular expression that a line of a good answer matches.
                          promql:
                            properties:
                              url: {minLength: 1, type: string, description: The server.}
                              query:
                                minLength: 1
                                type: string
                                description: "A comparison: the answer is good if it holds for any series."
                            required: [url, query]
                            type: object
                            description: "A query to Prometheus, or to what has its API."
                          every:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "Time between two questions. Default: 1s."
                          timeout:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "How long it waits for an answer. Default: 1s."
                          at:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "When it begins to ask, from the start of the run. Default: 0s."
                          for:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "How long it asks. Without it, to the end of the run."
                          step:
                            minLength: 1
                            type: string
                            description: "It asks while this step of `steps` lasts, instead of `at` and `for`."
                          failures:
                            minimum: 1
                            maximum: 1000000
                            type: integer
                            description: "The probe has failed after this many bad answers in a row. Default: 3."
                          successes:
                            minimum: 1
                            maximum: 1000000
                            type: integer
                            description: "The probe has passed after this many good answers in a row, and then stops. If its time ends before that, it has failed."
                        required: [name]
                        type: object
                      type: array
                      description: Questions that have a good answer or none.
                    workloads:
                      minItems: 1
                      maxItems: 4096
                      items:
                        properties:
                          name:
                            pattern: "^[A-Za-z0-9][A-Za-z0-9_.-]*$"
                            minLength: 1
                            maxLength: 63
                            type: string
                            description: Its name in reports.
                          system:
                            minLength: 1
                            type: string
                            description: "The system that the clients use: one of `systems`, or one that `chaos help system` lists."
                          check:
                            type: string
                            enum: [set, register, cas, counter, queue, lock, none]
                            description: "What the clients do, and what must hold for the answers."
                          endpoints:
                            minItems: 1
                            maxItems: 4096
                            minLength: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: Endpoints in which the clients run. Each client uses the server there.
                          target:
                            minLength: 1
                            type: string
                            description: Endpoint whose server all clients use instead.
                          resource:
                            minLength: 1
                            type: string
                            description: "With lock: endpoint whose server the holder of the lock uses."
                          fenced:
                            type: boolean
                            description: "With lock: that server refuses a token lower than one that it has seen. Default: false."
                          ordered:
                            type: boolean
                            description: "With queue: values have to come out in the order in which they were pushed. Default: false."
                          port:
                            minimum: 1
                            maximum: 65535
                            type: integer
                            description: "Port of the system. Without it, its usual one."
                          user: {minLength: 1, type: string, description: User to log in as.}
                          password:
                            properties:
                              secretKeyRef:
                                properties:
                                  name:
                                    minLength: 1
                                    type: string
                                    description: "Name of the Secret, in the object's namespace."
                                  key:
                                    minLength: 1
                                    type: string
                                    description: Key in the Secret.
                                required: [name, key]
                                type: object
                                description: "In a cluster: the key of a Secret that has it."
                              file:
                                minLength: 1
                                type: string
                                description: "On this machine: the file that has it, in its first line."
                              env:
                                minLength: 1
                                type: string
                                description: "On this machine: the environment variable that has it."
                            pattern: "."
                            x-kubernetes-preserve-unknown-fields: true
                            description: Password of the user.
                          database: {minLength: 1, type: string, description: Database to log in to.}
                          queue_type:
                            type: string
                            enum: [classic, quorum]
                            description: "With rabbitmq: the type of the queue. Default: classic."
                          clients:
                            minimum: 1
                            maximum: 10000
                            type: integer
                            description: "Number of clients. Without it, one for each endpoint."
                          mode:
                            type: string
                            enum: [open, closed]
                            description: "Whether operations are due at a fixed rate (open), or a client waits for its answer first (closed). Default: open."
                          rate:
                            pattern: "^ *[0-9]+(\\.[0-9]+)? ?(/[smh])? *$"
                            minimum: 0
                            maximum: 100000
                            x-kubernetes-preserve-unknown-fields: true
                            description: "With mode open: operations of all clients together."
                          arrival:
                            type: string
                            enum: [even, poisson]
                            description: "With mode open: whether the time between two operations is even or random. Default: even."
                          think:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "With mode closed: mean time that a client waits after an answer. Default: 1s."
                          reads:
                            pattern: "^ *[0-9]+(\\.[0-9]+)? ?%? *$"
                            minimum: 0
                            maximum: 1
                            x-kubernetes-preserve-unknown-fields: true
                            description: Share of the operations that read.
                          timeout:
                            pattern: "^ *(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h)) *$"
                            minimum: 0
                            maximum: 0
                            x-kubernetes-int-or-string: true
                            description: "How long an attempt waits for its answer. Default: 1s."
                          retry:
                            properties:
                              policy:
                                type: string
                                enum: [none, immediate, fixed, exponential, full-jitter]
                                description: How long to wait before the next attempt.
                              delay:
                                pattern: "^ *(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h)) *$"
                                minimum: 0
                                maximum: 0
                                x-kubernetes-int-or-string: true
                                description: "With fixed: the time between two attempts. Default: 1s."
                              base:
                                pattern: "^ *(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h)) *$"
                                minimum: 0
                                maximum: 0
                                x-kubernetes-int-or-string: true
                                description: "With exponential and full-jitter: the first wait, which doubles each time. Default: 100ms."
                              cap:
                                pattern: "^ *(0|[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|m|h)) *$"
                                minimum: 0
                                maximum: 0
                                x-kubernetes-int-or-string: true
                                description: "With exponential and full-jitter: the longest wait. Default: 10s."
                              attempts:
                                minimum: 1
                                maximum: 1000000
                                type: integer
                                description: "Attempts of one operation, the first included. Default: 10."
                              budget:
                                pattern: "^ *[0-9]+(\\.[0-9]+)? ?%? *$"
                                minimum: 0
                                maximum: 1
                                x-kubernetes-preserve-unknown-fields: true
                                description: Retries are at most this share of the operations.
                            required: [policy]
                            pattern: "^(none|immediate|fixed|exponential|full-jitter)$"
                            x-kubernetes-preserve-unknown-fields: true
                            description: Whether an operation that failed is tried again.
                          connections:
                            type: string
                            enum: [keep, new]
                            description: "With http: whether a client keeps its connection, or makes a new one for each attempt. Default: keep."
                          url:
                            minLength: 1
                            type: string
                            description: "With http: what is requested."
                          method:
                            minLength: 1
                            type: string
                            description: "With http: the method. Without it, GET, or POST if there is a body."
                          body:
                            minLength: 1
                            type: string
                            description: "With http: the body of the request."
                          headers:
                            additionalProperties: {type: string}
                            type: object
                            description: "With http: headers of the request."
                          expect_status:
                            pattern: "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"
                            minimum: 100
                            maximum: 599
                            x-kubernetes-int-or-string: true
                            description: "With http: statuses that are a success, one or a range. Default: 200..399."
                          keys:
                            properties:
                              count:
                                minimum: 1
                                maximum: 1000000
                                type: integer
                                description: "${key} is a number from 0 to one less than this."
                              zipf:
                                pattern: "^ *[0-9]+(\\.[0-9]+)? *$"
                                minimum: 0
                                maximum: 10
                                x-kubernetes-preserve-unknown-fields: true
                                description: "Exponent of Zipf's law for how often each key is used; 0: all equally often. Default: 0."
                            required: [count]
                            minimum: 1
                            maximum: 1000000
                            x-kubernetes-preserve-unknown-fields: true
                            description: "With http: the values of ${key}."
                        required: [name, system, endpoints]
                        type: object
                      type: array
                      description: "Clients that use a system during the run, and whose record is checked."
                  type: object
                  description: What is recorded during the run.
                guard:
                  minItems: 1
                  maxItems: 4096
                  items:
                    properties:
                      when:
                        minLength: 1
                        type: string
                        description: "Condition, written as those of `expect`."
                      then:
                        type: string
                        enum: [abort]
                        description: "What happens then: the run ends and the network is restored. Default: abort."
                    required: [when]
                    type: object
                  type: array
                  description: Conditions that end the run early.
                expect:
                  minItems: 1
                  maxItems: 4096
                  items: {minLength: 1, type: string}
                  type: array
                  description: What must hold at the end. The run passes only if all of it holds.
                allow:
                  minItems: 1
                  maxItems: 4096
                  items: {minLength: 1, type: string}
                  type: array
                  description: "What would fail a run by default, but is allowed in this one."
              required: [duration]
              type: object
              description: The experiment.
              # END chaos
            status:
              description: Written by the agents.
              type: object
              # Else the server notes for each field who has written it: that takes it longer than all else.
              x-kubernetes-map-type: atomic
              properties:
                phase: {type: string, enum: [Pending, Running, Paused, Interrupted, Finished, Failed, Refused, Stopped]}
                reason: {description: 'Why, in one word.', type: string}
                message: {description: 'Why, in a sentence.', type: string}
                selectedAt: {description: 'When its pods were selected; their nodes get ready from then on.', type: string, format: date-time}
                startAt: {description: 'Run time 0, the same for all nodes; written once, when they are ready.', type: string, format: date-time}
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
                      mechanism: {description: 'How packets are met: tcx, tc ...', type: string}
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
