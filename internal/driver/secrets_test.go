package driver_test

import (
	"strings"
	"sync"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

func TestSecretsInsideOfValuesAreHidden(t *testing.T) {
	t.Parallel()
	const c = "canary-4711-canary"
	for _, entry := range []string{
		"DATABASE_URL=postgres://user:" + c + "@db.example.test/app?sslmode=disable",
		"REDIS_URL=redis://:" + c + "@cache.example.test:6379/0",
		"REMOTE_URL=https://" + c + "@git.example.test/o/r.git",
		"FEED_URL=https://feed.example.test/x?format=json&token=" + c,
		"BLOB_URL=https://a.blob.example.test/c?sv=2024-01-01&sig=" + c,
		"SLACK_WEBHOOK_URL=https://hooks.example.test/services/T/B/" + c,
		"SLACK_URL=https://hooks.slack.com/services/T/B/" + c,
		"MIRRORS=https://a.example.test https://u:" + c + "@b.example.test",
		"REMOTE=user:" + c + "@git.example.test:o/r.git",
		"MYSQL=app:" + c + "@tcp(db.example.test:3306)/app",
		"SQL=Server=tcp:db.example.test;User ID=app;Password=" + c + ";Encrypt=True",
		"STORAGE=DefaultEndpointsProtocol=https;AccountName=a;AccountKey=" + c + "==;EndpointSuffix=core.example.test",
		"PG=host=db.example.test user=app password=" + c + " dbname=app",
		"PG_QUOTED=host=db.example.test password='" + c + "'",
		"AZURE_STORAGE_CONNECTION_STRING=UseDevelopment" + c,
		"SENTRY_DSN=https://" + c + "@sentry.example.test/1",
		"SESSION_COOKIE=id=" + c,
		"JENKINS_COOKIE=" + c,
		"API_BEARER=" + c,
		"EXTRA_HEADER=Authorization: Bearer " + c,
		"GIT_CONFIG_VALUE_0=AUTHORIZATION: basic " + c,
		`APP_CONFIG={"client_email":"somebody@example.test","nested":[{"private_key":"` + c + `"}]}`,
	} {
		name, value, _ := strings.Cut(entry, "=")
		m := driver.NewMasker(driver.SecretsFromEnv([]string{entry})...)
		for what, text := range map[string]string{"the value": value, "the secret alone": "says " + c + ", twice"} {
			if what == "the secret alone" && (strings.Contains(name, "SLACK") || name == "STORAGE" || name == "AZURE_STORAGE_CONNECTION_STRING" || name == "SESSION_COOKIE") {
				continue // such a value is a secret as a whole
			}
			if got := m.String(text); strings.Contains(got, c) {
				t.Errorf("%s: %s is shown: %s", name, what, got)
			}
		}
	}
	plain := []string{
		"GITHUB_SERVER_URL=https://github.example.test", "GITHUB_API_URL=https://api.example.test/v3", "REPO_URL=git@git.example.test:o/r.git",
		"PROXY_URL=http://proxy.example.test:3128", "CI_COMMIT_URL=https://git.example.test/o/r/commit/0123456789abcdef0123456789abcdef01234567",
		"SSH_AUTH_SOCK=/tmp/ssh-XXXX/agent.1234", "SSH_URL=ssh://deploy@git.example.test/o/r", `SHAPE={"kind":"service","project_id":"my-project"}`,
		"TF_CLI_ARGS=-parallelism=1 -lock-timeout=300s", "LS_COLORS=*.key=00;36:*.tar=01;31",
	}
	if got := driver.SecretsFromEnv(plain); len(got) != 0 {
		t.Errorf("want no secrets, got %q", got)
	}
}

func TestPercentEncodedPasswordsAreHiddenInBothForms(t *testing.T) {
	t.Parallel()
	m := driver.NewMasker(driver.SecretsFromEnv([]string{"DATABASE_URL=postgres://u:pa%2Fss%40word@db/x"})...)
	if got, want := m.String("pa/ss@word pa%2Fss%40word"), "*** ***"; got != want {
		t.Errorf("want %q, got %q", want, got)
	}
}

func TestMaskerLearns(t *testing.T) {
	t.Parallel()
	m := driver.NewMasker("hunter22")
	var group sync.WaitGroup
	for range 8 {
		group.Go(func() { m.Add("later-4711"); _ = m.String("hunter22 later-4711") })
	}
	group.Wait()
	for text, want := range map[string]string{
		"hunter22 later-4711":  "*** ***",
		`"say ${x} \"later\""`: `"say ${x} \"later\""`,
	} {
		if got := m.String(text); got != want {
			t.Errorf("want %q, got %q", want, got)
		}
	}
	m.Add(`pay ${x} "now" & later`)
	for _, form := range []string{`pay $${x} \"now\" & later`, `pay ${x} \"now\" \u0026 later`, `pay+%24%7Bx%7D+%22now%22+%26+later`} {
		if got := m.String(form); got != "***" {
			t.Errorf("%s: got %q", form, got)
		}
	}
	var none *driver.Masker
	none.Add("hunter22")
}

func TestColoursStayUnlessTheyInterruptASecret(t *testing.T) {
	t.Parallel()
	m := driver.NewMasker("hunter22", "zero\u200bwidth")
	for text, want := range map[string]string{
		"\x1b[31mred\x1b[m\r\n":              "\x1b[31mred\x1b[m\r\n",
		"\x1b[31mhunter22\x1b[m":             "\x1b[31m***\x1b[m",
		"a\r\x1b[31mhunter\x1b[m22\nb":       "a\r***\nb",
		"\x1b]0;title\rhun\x1b[mter22":       "\r***",
		"zero\u200bwidth and hun\x1b[mter22": "*** and ***",
	} {
		if got := m.String(text); got != want {
			t.Errorf("%q: want %q, got %q", text, want, got)
		}
	}
}
