apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: grafana }
spec:
  podSelector: { matchLabels: { app: grafana } }
  policyTypes: [Ingress]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: grafana }
spec:
  strategy: { type: Recreate }
  selector: { matchLabels: { app: grafana } }
  template:
    metadata: { labels: { app: grafana } }
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 472
        fsGroup: 472
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: grafana
          image: grafana/grafana:12.1.0
          env:
            - { name: GF_AUTH_ANONYMOUS_ENABLED, value: "true" }
            - { name: GF_AUTH_BASIC_ENABLED, value: "false" }
            - { name: GF_AUTH_DISABLE_LOGIN_FORM, value: "true" }
            - { name: GF_ANALYTICS_REPORTING_ENABLED, value: "false" }
          readinessProbe: { httpGet: { path: /api/health, port: 3000 } }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: dashboards, mountPath: /var/lib/grafana/dashboards }
            - { name: providers, mountPath: /etc/grafana/provisioning/dashboards }
            - { name: sources, mountPath: /etc/grafana/provisioning/datasources }
      volumes:
        - { name: dashboards, configMap: { name: grafana-dashboards } }
        - { name: providers, configMap: { name: grafana-providers } }
        - { name: sources, configMap: { name: grafana-sources } }
