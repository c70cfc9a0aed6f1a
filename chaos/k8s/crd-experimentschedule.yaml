# SPDX-License-Identifier: GPL-2.0-only
#
# Creates an Experiment on a cron schedule. Its spec is in `experiment`, whose schema kustomize and the chart copy from
# crd-experiment.yaml.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: experimentschedules.netchaos.dev
spec:
  group: netchaos.dev
  scope: Namespaced
  names: {kind: ExperimentSchedule, listKind: ExperimentScheduleList, plural: experimentschedules, singular: experimentschedule}
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: Schedule, type: string, jsonPath: .spec.schedule}
        - {name: Zone, type: string, jsonPath: .spec.timeZone}
        - {name: Last, type: date, jsonPath: .status.time}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            apiVersion: {type: string}
            kind: {type: string}
            metadata: {type: object}
            spec:
              type: object
              required: [schedule, experiment]
              properties:
                schedule:
                  type: string
                  # The same as that of a Schedule, in chaosmesh/crds.yaml.
                  maxLength: 256
                  x-kubernetes-validations:
                    - rule: "self.matches(r'^((CRON_)?TZ=[^ ]+ +)?(@(yearly|annually|monthly|weekly|daily|midnight|hourly)|@every ([0-9]+(\\.[0-9]+)?(ms|s|m|h))+| *(([*?]|([0-5]?[0-9])(-([0-5]?[0-9]))?)(/0*[1-9][0-9]*)?(,([*?]|([0-5]?[0-9])(-([0-5]?[0-9]))?)(/0*[1-9][0-9]*)?)* +){1,2}([*?]|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?)(/0*[1-9][0-9]*)?(,([*?]|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?)(/0*[1-9][0-9]*)?)* +([*?]|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?)(/0*[1-9][0-9]*)?(,([*?]|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?)(/0*[1-9][0-9]*)?)* +([*?]|(0?[1-9]|1[0-2]|(?i:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))(-(0?[1-9]|1[0-2]|(?i:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)))?)(/0*[1-9][0-9]*)?(,([*?]|(0?[1-9]|1[0-2]|(?i:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))(-(0?[1-9]|1[0-2]|(?i:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)))?)(/0*[1-9][0-9]*)?)* +([*?]|(0?[0-6]|(?i:sun|mon|tue|wed|thu|fri|sat))(-(0?[0-6]|(?i:sun|mon|tue|wed|thu|fri|sat)))?)(/0*[1-9][0-9]*)?(,([*?]|(0?[0-6]|(?i:sun|mon|tue|wed|thu|fri|sat))(-(0?[0-6]|(?i:sun|mon|tue|wed|thu|fri|sat)))?)(/0*[1-9][0-9]*)?)* *)$')"
                      message: "expected minute (0-59), hour (0-23), day (1-31), month (1-12) and weekday (0-6), e.g. `0 3 * * 1-5`, or @daily, @hourly or `@every 10m`"
                    - rule: "!self.matches('@every ((0+([.]0*)?[a-z]+)+|[0-9]{1,3}ms|0[.][0-9]*s)$')"
                      message: "the interval is less than 1s; expected e.g. `@every 10m`"
                  description: "A cron expression, as in a CronJob: \"0 3 * * 1-5\", \"@daily\", \"@every 1h\"."
                timeZone: {type: string, description: "The time zone of `schedule`, such as Europe/Berlin. Defaults to UTC."}
                concurrencyPolicy:
                  type: string
                  enum: [Forbid, Allow]
                  description: "Whether an Experiment may start while the previous one is running. Defaults to Forbid."
                startingDeadlineSeconds: {type: integer, minimum: 0, description: "Skip an Experiment that would start later than this."}
                historyLimit: {type: integer, minimum: 1, description: "How many Experiments to keep. Defaults to 3."}
                experiment:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  description: The spec of the Experiments.
            status: {type: object, x-kubernetes-map-type: atomic, x-kubernetes-preserve-unknown-fields: true}
