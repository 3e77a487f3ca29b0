package kube

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

func TestForgottenEditsAreNamed(t *testing.T) {
	forEachDriver(t, func(t *testing.T, s *subject) {
		const stays = "its pods keep the old version"
		s.deploy(web("one", "", ""))
		reader := s.asReader()
		s.shell("kubectl -n NS rollout restart deployment/web")
		s.lacks(reader.verify(0), "WARN")

		s.shell("kubectl -n NS rollout pause deployment/web && kubectl -n NS set env deployment/web DEBUG=canary")
		checked := reader.verify(0)
		s.set(web("one", "", "")+configMap("added", ""), noWait)
		file := filepath.Join(t.TempDir(), "plan.md")
		reader.preview(0, "--markdown", file)
		page, err := os.ReadFile(file)
		check(t, err)
		deployed := s.converge(0)
		for _, out := range []string{checked, string(page), deployed} {
			s.contains(out, stays, "kubectl rollout resume deployment/web", "DEBUG")
		}
		s.lacks(checked, "canary")

		s.shell(s.printed(deployed, `kubectl rollout resume .* --context admin`) + " && kubectl -n NS set env deployment/web DEBUG-")
		s.lacks(spec(s.get(deployments, "web")), "paused")
		s.lacks(reader.verify(0), "WARN")
	})
}

func TestReleaseToAPausedDeployment(t *testing.T) {
	forEachDriver(t, func(t *testing.T, s *subject) {
		heldBack := func(tag string) string {
			s.shell("kubectl -n NS rollout pause deployment/web")
			s.set(web(tag, "", ""), noWait)
			s.contains(s.preview(0), "fails as not rolled out")
			out := s.converge(1)
			s.lacks(out+s.converge(1), "gitopsctr rollback") // the retry fails too
			s.contains(spec(s.get(deployments, "web")), "web:"+tag, "paused")
			return out
		}
		wantResumed := func(tag string) {
			s.contains(spec(s.get(deployments, "web")), "web:"+tag)
			s.lacks(spec(s.get(deployments, "web")), "paused")
		}
		s.deploy(web("one", "", ""))
		first := s.desiredRevision()

		heldBack("two")
		s.run(0, repairAction...)
		wantResumed("two")
		s.lacks(s.verify(0), "WARN")

		s.shell(s.printed(heldBack("three"), `kubectl rollout resume .* --context admin`))
		s.converge(0)
		wantResumed("three")

		heldBack("four")
		s.rollBack(first)
		wantResumed("one")
	})
}

func TestFailedJobOfAChartRunsAgain(t *testing.T) {
	hosttest.Full(t)
	s := &subject{repository: newRepository(t), kind: releaseKind}
	s.runNode()
	s.deploy(job("migrate", "broken", "", ""))
	failed := s.uids(jobs)["migrate"]
	s.shell("kubectl -n NS wait --for condition=Failed --timeout 5m job/migrate")
	s.contains(s.asReader().verify(0), "Job NS/migrate has failed", "delete it", "--reapply")

	s.shell("kubectl -n NS delete job migrate")
	s.run(0, repairAction...)
	if again := s.uids(jobs)["migrate"]; again == "" || again == failed {
		t.Errorf("want a new Job, got the UID %q", again)
	}
}

func TestHookThatBecomesAnOrdinaryJob(t *testing.T) {
	forEachMigration(t, nativeMigrations, func(s *subject, _ previousTool) {
		s.runNode()
		s.setChart(configMap("a", "") + job("migrate", "one", hook("pre-install,pre-upgrade", 0, ""), ""))
		s.converge(0)
		s.setChart(configMap("a", "") + job("migrate", "two", "", ""))
		for _, out := range []string{s.preview(1), s.asReader().preview(1), s.converge(1)} {
			s.contains(out, "spec.template: ", "field is immutable", "delete the old Job")
			s.lacks(out, "terminationMessagePath", "correct the values")
		}
		s.shell("kubectl -n NS delete job migrate")
		s.converge(0)
		s.contains(spec(s.get(jobs, "migrate")), "job:two")
	})
}

func TestRollbackRestoresASettingThatIsAHook(t *testing.T) {
	forEachMigration(t, nativeMigrations, func(s *subject, _ previousTool) {
		s.runNode()
		release := func(tag string) {
			always := hook("pre-install,pre-upgrade", 0, "")
			s.setChart(configMap("a", "") + bare("Secret", "name: settings, annotations: {"+always+"}") + "stringData: {queue: queue-" + tag + "}\n" +
				job("migrate", tag, always, ""))
			s.converge(0)
		}
		release("good")
		good := s.desiredRevision()
		release("bad")
		s.contains(s.run(0, "rollback", "--environment", "dev", "--to-desired-revision", good, "--reason", "broken", "--plan"), "Secret NS/settings: create (pre-rollback hook")
		s.rollBack(good)
		s.contains(s.secretValue("settings", "queue"), "queue-good")
		s.contains(spec(s.get(jobs, "migrate")), "job:bad")
	})
}
