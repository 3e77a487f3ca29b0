// Package shop takes examples/shop through the life of an application, and checks the live systems after each step.
//
// hack/suites/shop.sh starts PostgreSQL, a registry, Docker, a Kubernetes control plane and moto. The kubelet, the load balancer and the
// CDN are stand-ins in this package.
package shop

import (
	"encoding/base64"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/gitopsctr/gitopsctr/internal/cmd/app"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// asProgram makes the test binary run as gitopsctr.
const asProgram = "SHOP_AS_PROGRAM"

func TestMain(m *testing.M) {
	if os.Getenv(asProgram) == "1" {
		os.Exit(app.Main())
	}
	os.Exit(m.Run())
}

type shop struct {
	*repository
	live *systems
	// sites are the URLs by environment.
	sites map[string]string
	// firstRelease is the desired revision of dev after its first deployment, and firstImage its image.
	firstRelease, firstImage string
	passwords                []string
}

func TestShop(t *testing.T) {
	s := newShop(t)
	for _, step := range []struct {
		name string
		run  func()
	}{
		{"first deployment", s.deployFirst},
		{"reviewed change", s.deployReviewedChange},
		{"promotion", s.promote},
		{"hotfix", s.shipHotfix},
		{"password rotation", s.rotatePassword},
		{"failed migration", s.failMigration},
		{"rollback", s.rollBack},
		{"drift", s.repairDrift},
		{"teardown", s.tearDown},
		{"secrets", s.findNoSecret},
	} {
		t.Log("==> " + step.name)
		step.run()
	}
}

func newShop(t *testing.T) *shop {
	t.Helper()
	live := connect(t)
	_, err := live.s3.CreateBucket(t.Context(), &s3.CreateBucketInput{Bucket: aws.String("acme-state")})
	check(t, err)
	node := startNode(t, live.cluster)
	s := &shop{live: live, sites: map[string]string{"dev": live.cdn("acme-shop-dev"), "production": live.cdn("acme-shop-production")}}
	urls := func(environment string) string {
		return fmt.Sprintf(", site-url: %q, api-url: %q", s.sites[environment], node.loadBalancer(t, "shop-"+environment))
	}
	s.repository = newRepository(t, strings.NewReplacer(
		"db.example.com:5432", live.postgres,
		"registry.example.com", live.registry,
		"kubeContext: shop", "kubeContext: admin",
		"domain: dev.example.com", "domain: dev.example.com"+urls("dev"),
		"domain: example.com", "domain: example.com"+urls("production")))
	return s
}

func (s *shop) equal(subject, want, got string) {
	s.t.Helper()
	if got != want {
		s.t.Fatalf("%s: want %q, got %q", subject, want, got)
	}
}

// shows opens the site, which asks the API, which reads the database.
func (s *shop) shows(environment, text string) {
	s.t.Helper()
	s.equal("the site of "+environment, text, s.live.browse(s.sites[environment]))
}

func (s *shop) deployFirst() {
	s.job(0, "validate")
	s.job(0, "converge -e shared --yes", "CLEAN: 1/1")
	deploy := s.review("8 to change")
	s.equal("databases after the plan", "", s.live.sql("postgres", "SELECT datname FROM pg_database WHERE datname LIKE 'shop%'"))
	s.job(0, deploy, "CLEAN: 8/8")
	s.shows("dev", "Shop Coffee Tea API 1.0")

	ingress, err := s.live.cluster.NetworkingV1().Ingresses("shop-dev").Get(s.t.Context(), "api", meta.GetOptions{})
	check(s.t, err)
	sorted := func(ids []string) string { return strings.Join(slices.Sorted(slices.Values(ids)), ",") }
	s.equal("the subnets of the Ingress", sorted(s.live.subnets()),
		sorted(strings.Split(ingress.Annotations["alb.ingress.kubernetes.io/subnets"], ",")))

	s.job(0, "converge -e dev --yes --verbose", "nothing to do, 8 units clean")
	s.firstRelease, s.firstImage = gittest.Run(s.t, s.remote, "rev-parse", "gitopsctr/desired/dev"), s.live.image("dev")
	s.passwords = append(s.passwords, s.live.password("dev"))
}

func (s *shop) deployReviewedChange() {
	s.write("migrations/002-cocoa.sql", "INSERT INTO products VALUES ('Cocoa');\n")
	s.replace("api/main.go", `"1.0"`, `"2.0"`)
	s.replace("web/index.html", "<h1>Shop", "<h1>New shop")
	s.push("Sell cocoa")
	s.job(1, "converge -e dev --yes", "--approve")
	s.shows("dev", "Shop Coffee Tea API 1.0")
	s.job(0, s.review("002-cocoa.sql"), "CLEAN: 8/8")
	s.shows("dev", "New shop Cocoa Coffee Tea API 2.0")
}

func (s *shop) promote() {
	s.write("migrations/900-untested.sql", "DROP TABLE products;\n")
	s.push("Start on the next release")
	plan := filepath.Join(s.t.TempDir(), "plan.json")
	s.job(0, "promote --to-environment production --plan --out "+plan, "OMITS.* shop/migrate: .*Start on the next release")
	s.job(0, "promote --to-environment production --reviewed "+plan)
	check(s.t, os.Remove(filepath.Join(s.clone, "migrations/900-untested.sql")))
	s.push("Keep the products")
	if log := s.job(0, "converge -e production --yes --reviewed "+plan, "CLEAN: 7/7"); strings.Contains(log, "docker build") || strings.Contains(log, "npm") {
		s.t.Fatalf("the promotion was built again:\n%s", log)
	}
	s.equal("the image of production", strings.Replace(s.live.image("dev"), "/dev/", "/production/", 1), s.live.image("production"))
	s.shows("production", "New shop Cocoa Coffee Tea API 2.0")
	s.passwords = append(s.passwords, s.live.password("production"))
}

// shipHotfix follows the recipe of the promotion guide for the code of a copied image. The fix is not merged, so only a release that
// names the service drops it.
func (s *shop) shipHotfix() {
	const hotfix = "promote --to-environment production --stack shop --specification-revision origin/hotfix --converge --yes"
	push := func(message string) {
		gittest.Commit(s.t, s.clone, message)
		gittest.Run(s.t, s.clone, "push", "--quiet", "origin", "HEAD:hotfix")
	}
	main := gittest.Run(s.t, s.clone, "rev-parse", "HEAD")
	s.replace("api/main.go", `"2.0"`, `"2.1"`)
	push("Fix the API")
	s.job(1, hotfix, "Fix the code of a copied image")

	s.replace("deployment/environments/production/stacks/shop.yaml", `    image: # with prepare, the Unit would otherwise build again
      source: null
      prepare: null
      build: null
      copy: {fromPromotion: {artifact: containers, pointer: /images/api/uri}}
`, "")
	push("Build the fix in production")
	gittest.Run(s.t, s.clone, "reset", "--quiet", "--hard", main)
	code := regexp.MustCompile(`shop/image:[0-9a-f]{16}`).FindString(s.job(1, hotfix, "BRINGS +shop/image: .*Fix the API", "unproven files"))
	s.job(0, hotfix+" --approve "+code, "CLEAN: 7/7")
	s.shows("production", "New shop Cocoa Coffee Tea API 2.1")

	s.write("NOTES", "The fix is not merged.\n")
	s.push("Go on without the fix")
	s.job(1, "promote --to-environment production --converge --yes", "shop is left out: .* would lose")
	s.shows("production", "New shop Cocoa Coffee Tea API 2.1")
	s.job(0, "promote --to-environment production --stack shop --converge --yes", "DROPS +the promotion removes commits from shop/image: .*Fix the API", "CLEAN: 7/7")
	s.shows("production", "New shop Cocoa Coffee Tea API 2.0")
}

func (s *shop) rotatePassword() {
	old := s.live.password("dev")
	s.replace("deployment/environments/dev/environment.yaml", "password-version: 1", "password-version: 2")
	s.push("Rotate the password")
	s.job(0, s.review(), "CLEAN: 8/8")
	if out, err := s.live.psql("shop_dev", old, "shop_dev", "SELECT 1"); err == nil || !strings.Contains(out, "authentication failed") {
		s.t.Fatalf("want the old password to be refused, got %v: %s", err, out)
	}
	s.shows("dev", "New shop Cocoa Coffee Tea API 2.0")
	s.passwords = append(s.passwords, s.live.password("dev"))
}

func (s *shop) failMigration() {
	s.write("migrations/003-more.sql", "INSERT INTO products VALUES ('Juice');\nINSERT INTO products VALUES ('Tea');\n")
	s.replace("api/main.go", `"2.0"`, `"3.0"`)
	s.push("Sell more")
	s.job(1, s.review("003-more.sql"), "duplicate key value", "FAILED: shop/migrate")
	s.shows("dev", "New shop Cocoa Coffee Tea API 2.0")
	s.job(1, "promote --to-environment production", "shop is left out: shop/migrate failed in dev")
}

func (s *shop) rollBack() {
	s.job(0, "rollback -e dev --reason migration --to-desired-revision "+s.firstRelease)
	s.job(0, "converge -e dev --authored=false --yes", "rollbackPolicy is skip", "CLEAN: 8/8")
	s.equal("the image of dev", s.firstImage, s.live.image("dev"))
	s.shows("dev", "Shop Cocoa Coffee Tea API 1.0") // the schema and the data stay
	s.passwords = append(s.passwords, s.live.password("dev"))
}

func (s *shop) repairDrift() {
	check(s.t, s.live.cluster.CoreV1().Services("shop-production").Delete(s.t.Context(), "api", meta.DeleteOptions{}))
	_, err := s.live.s3.PutObject(s.t.Context(), &s3.PutObjectInput{Bucket: aws.String("acme-shop-production"),
		Key: aws.String("index.html"), ContentType: aws.String("text/html"), Body: strings.NewReader("<p>Closed")})
	check(s.t, err)
	s.shows("production", "Closed")
	s.job(3, "verify -e production --exit-code", "DRIFT: shop/api, shop/site$")
	s.job(0, "reconcile -e production --unit shop/api --reapply --yes")
	s.job(0, "reconcile -e production --unit shop/site --reapply --yes")
	_, err = s.live.cluster.CoreV1().Services("shop-production").Get(s.t.Context(), "api", meta.GetOptions{})
	check(s.t, err)
	s.shows("production", "New shop Cocoa Coffee Tea API 2.0")
	s.job(0, "verify -e production --exit-code --unit shop/api --unit shop/site")
}

func (s *shop) tearDown() {
	for _, dir := range []string{"production/stacks", "shared/units"} {
		check(s.t, os.RemoveAll(filepath.Join(s.clone, "deployment/environments", dir)))
	}
	s.replace("deployment/environments/dev/environment.yaml", "stacks: [shop]", "stacks: []")
	s.replace("deployment/environments/production/environment.yaml", "destroy: approve", "destroy: allow")
	for _, name := range []string{"production", "shared"} {
		s.replace("deployment/environments/"+name+"/environment.yaml", "    reviewedPlan: deletions\n", "")
	}
	s.push("Close the shop")
	deploy := s.review("not authored any more")
	s.job(0, "delete removed -e production --yes")
	s.job(0, "converge -e production --yes", "7 deleted")
	s.shows("dev", "Shop Cocoa Coffee Tea API 1.0")

	s.job(0, "delete removed -e dev --yes")
	// Without the pull request's plan, only the smoke test goes, because it destroys nothing.
	s.job(1, "converge -e dev --yes --verbose", "--approve", "Finalize deletion of Unit shop/smoke")
	// That plan approves no loss of data.
	blocked := s.job(1, deploy, `the plan deletes data \(destroy: data\)`, "destroy aws_s3_bucket.site")
	s.equal("the databases of dev", "1", s.live.sql("postgres", "SELECT count(*) FROM pg_database WHERE datname LIKE 'shop%'"))
	codes := regexp.MustCompile(`shop/[a-z-]+:[0-9a-f]{16}`).FindAllString(blocked, -1)
	s.job(0, deploy+" --approve "+strings.Join(codes, ","))
	s.job(0, "delete removed -e shared --yes")
	s.job(0, "converge -e shared --yes", "1 deleted")

	s.equal("databases and roles", "", s.live.sql("postgres",
		"SELECT datname FROM pg_database WHERE datname LIKE 'shop%' UNION SELECT rolname FROM pg_roles WHERE rolname LIKE 'shop%'"))
	s.equal("buckets", "acme-state", strings.Join(s.live.buckets(), " "))
	s.equal("subnets", "", strings.Join(s.live.subnets(), " "))
	for environment := range s.sites {
		deployments, err := s.live.cluster.AppsV1().Deployments("shop-"+environment).List(s.t.Context(), meta.ListOptions{})
		check(s.t, err)
		for _, d := range deployments.Items {
			s.t.Errorf("the Deployment %s/%s still exists", d.Namespace, d.Name)
		}
	}
}

func (s *shop) findNoSecret() {
	published := s.objects() + s.logs.String()
	for i, password := range append(s.passwords, os.Getenv("DB_ADMIN_PASSWORD")) {
		if strings.Contains(published, password) || strings.Contains(published, base64.RawStdEncoding.EncodeToString([]byte(password))) {
			s.t.Errorf("password %d is in Git or in a log", i)
		}
	}
}
