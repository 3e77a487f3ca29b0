package reporttest

import "testing"

func TestCheckVocabulary(t *testing.T) {
	t.Parallel()
	for page, allowed := range map[string]bool{
		"### ✅ Deployment to `dev` succeeded: 1 Unit was deployed": true,
		"### ✅ Deployment to `dev` succeeded: 1 Unit was applied":  false,

		"Run `converge`, or <code>reapply</code>.":    true,
		"Run `a`, converge and `b`.":                  false,
		"[desired](https://forge.test/a)":             true,
		"````text\n```\nReceipt\n````\n":              true,
		"```text\nx\n```\nReceipt\n":                  false,
		"it reads `db.a`, which is known after apply": true,
		"Please release it.":                          true,

		"<details><summary>a</summary>\n\n<details open><summary>b</summary>\n</details>\nUID\n</details>\n": true,
		"<details><summary>a</summary>\n\n</details>\nUID\n":                                                 false,
		"<details><summary>The teardown</summary>\n\n</details>\n":                                           false,
		"<details open><summary>a</summary>\n\nUID\n</details>\n":                                            false,

		"- **Warning:** it was applied\n":                                                     false,
		"- **Warning:** it waits\n  > applied\n":                                              true,
		"- **Warning:** it waits\n  - Apply it\n":                                             false,
		"- **Warning:** it waits\n\n  <details><summary>a</summary>\n\n  UID\n  </details>\n": true,
		"- **Warning:** the Stack has no use (`a.yaml:2`)\n  - Edit the Stack\n":              true,
		"- **Error:** apply failed\n- **Error:** apply failed\n":                              true,
		"- **Error:** it was applied\n  - Wait\n":                                             false,

		"| `db` | **failed** | terraform apply failed |":         true,
		"| `db` | waits | leased by ci |":                        false,
		"| `db` | ann put it on hold on 3 May: clean the disk |": true,
	} {
		if err := CheckVocabulary(page); (err == nil) != allowed {
			t.Errorf("%q: want allowed %t, got %v", page, allowed, err)
		}
	}
}
