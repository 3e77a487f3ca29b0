package kube

import "testing"

// report is a CronJob whose settings have a version in their names, as those of Kustomize's generators do.
func report(version string) string {
	return configMap("settings-"+version, "x: one") + bare("Secret", "name: login-"+version+", namespace: NS") +
		doc("apiVersion: batch/v1\nkind: CronJob\nmetadata: {name: report, namespace: NS}\nspec: {schedule: '0 * * * *', jobTemplate: {spec: {template: {spec: {"+
			"restartPolicy: OnFailure, volumes: [{name: login, secret: {secretName: login-"+version+"}}], "+
			"containers: [{name: app, image: example.test/app, envFrom: [{configMapRef: {name: settings-"+version+"}}]}]}}}}}")
}

func TestUnfinishedJobKeepsItsSettings(t *testing.T) {
	forEachDriver(t, func(_ *testing.T, s *subject) {
		s.allowDeletions()
		s.grantPlanRoles("NS")
		file, planner, deployer := s.planFile(), s.asGroup("NS-plan"), s.asDeployer()
		s.deploy(report("one"))
		s.shell("kubectl -n NS create job report-1 --from cronjob/report")

		s.set(report("two"), noWait)
		s.contains(planner.preview(0, "--out", file), "# ConfigMap NS/settings-one: destroy (it stays until Job NS/report-1 has finished)")
		out := deployer.converge(0, "--reviewed", file)
		s.contains(out, "Secret NS/login-one is no longer declared but stays in the cluster, since the unfinished Job NS/report-1 needs it")
		s.lacks(out, "to destroy")
		s.wantOnly(configMaps, "settings-one", "settings-two")
		s.get(secrets, "login-one")

		s.shell("kubectl -n NS delete configmap settings-two")
		deployer.run(0, "converge", "--environment", "dev", "--repair-drift", "--yes")
		s.wantOnly(configMaps, "settings-one", "settings-two")

		// The Job finishes between the plan and its deployment.
		s.set(report("three"), noWait)
		planner.preview(0, "--out", file)
		s.runNode()
		s.shell("kubectl -n NS wait job/report-1 --for condition=Complete --timeout 5m")
		s.lacks(deployer.converge(0, "--reviewed", file), "stays in the cluster")
		s.wantOnly(configMaps, "settings-three")
		s.lacks(s.shell("kubectl -n NS get secrets -o name"), "login-one", "login-two")
	})
}
