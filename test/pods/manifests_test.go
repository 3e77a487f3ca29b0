package pods

import (
	"fmt"
	"strings"
)

const (
	// serves is the script of a container that passes probed.
	serves  = "touch /tmp/index.html; exec httpd -f -h /tmp"
	crashes = "echo no table invoices; exit 1"
	probed  = "readinessProbe: {httpGet: {port: 80}, periodSeconds: 2, timeoutSeconds: 10}"
)

// container returns a container that runs a shell script, with further fields. It mounts /shared if the script uses that.
func container(name, script, fields string) string {
	if strings.Contains(script, "/shared") {
		fields = "volumeMounts: [{name: shared, mountPath: /shared}], " + fields
	}
	return fmt.Sprintf("{name: %s, image: 'node.test/busybox:1', command: [sh, -c, %q], %s}", name, script, fields)
}

// running returns the fields of a pod with one container.
func running(script, fields string) string {
	return "containers: [" + container("app", script, fields) + "]"
}

func template(name, pod string) string {
	return fmt.Sprintf("template: {metadata: {labels: {app: %s}}, spec: {terminationGracePeriodSeconds: 1, "+
		"volumes: [{name: shared, hostPath: {path: SHARED, type: DirectoryOrCreate}}], %s}}", name, pod)
}

func workload(kind, name, fields, pod string) string {
	return fmt.Sprintf("---\napiVersion: apps/v1\nkind: %s\nmetadata: {name: %s}\nspec: {selector: {matchLabels: {app: %[2]s}}, %s, %s}\n",
		kind, name, template(name, pod), fields)
}

func web(fields, pod string) string { return workload("Deployment", "web", fields, pod) }

func job(fields, restartPolicy, script string) string {
	return fmt.Sprintf("---\napiVersion: batch/v1\nkind: Job\nmetadata: {name: migrate}\nspec: {%s, %s}\n",
		template("migrate", "restartPolicy: "+restartPolicy+", "+running(script, "")), fields)
}

// failsUntilTry returns the beginning of a script that exits before its nth start.
func failsUntilTry(n int) string {
	return fmt.Sprintf("echo >> /shared/tries; [ `wc -l < /shared/tries` -ge %d ] || exit 1; ", n)
}
