# Dashboards come from files, so changes in the browser are not saved.
apiVersion: 1
providers:
  - {
      name: triad,
      type: file,
      allowUiUpdates: false,
      options: { path: /var/lib/grafana/dashboards },
    }
