package shop

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	apps "k8s.io/api/apps/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

// systems gives direct access to the servers that hack/suites/shop.sh started.
type systems struct {
	t *testing.T
	// postgres and registry are HOST:PORT.
	postgres, registry string
	s3                 *s3.Client
	cluster            kubernetes.Interface
}

func connect(t *testing.T) *systems {
	t.Helper()
	hosttest.Full(t)
	s := &systems{t: t, postgres: os.Getenv("SHOP_POSTGRES"), registry: os.Getenv("SHOP_REGISTRY")}
	if s.postgres == "" {
		hosttest.Missing(t, "needs PostgreSQL, a registry, Docker, a cluster and moto: hack/suites/shop.sh starts them and runs this test")
	}
	awsConfig, err := config.LoadDefaultConfig(t.Context())
	check(t, err)
	s.s3 = s3.NewFromConfig(awsConfig, func(o *s3.Options) { o.DisableLogOutputChecksumValidationSkipped = true })
	kubeConfig, err := clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG"))
	check(t, err)
	s.cluster, err = kubernetes.NewForConfig(kubeConfig)
	check(t, err)
	return s
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// psql runs a statement and returns its rows.
func (s *systems) psql(user, password, database, statement string) (string, error) {
	c := exec.CommandContext(s.t.Context(), "psql", "postgres://"+user+"@"+s.postgres+"/"+database, "-At", "-c", statement)
	c.Env = append(os.Environ(), "PGPASSWORD="+password)
	out, err := c.CombinedOutput()
	return strings.TrimSpace(string(out)), err
}

// sql is like psql, as the administrator.
func (s *systems) sql(database, statement string) string {
	s.t.Helper()
	out, err := s.psql("postgres", os.Getenv("DB_ADMIN_PASSWORD"), database, statement)
	if err != nil {
		s.t.Fatalf("%s: %v: %s", statement, err, out)
	}
	return out
}

func (s *systems) deployment(environment string) *apps.Deployment {
	s.t.Helper()
	d, err := s.cluster.AppsV1().Deployments("shop-"+environment).Get(s.t.Context(), "api", meta.GetOptions{})
	check(s.t, err)
	return d
}

func (s *systems) image(environment string) string {
	s.t.Helper()
	return s.deployment(environment).Spec.Template.Spec.Containers[0].Image
}

// password returns the database password that the API of an environment uses.
func (s *systems) password(environment string) string {
	s.t.Helper()
	secret, err := s.cluster.CoreV1().Secrets("shop-"+environment).Get(s.t.Context(), "api", meta.GetOptions{})
	check(s.t, err)
	return string(secret.Data["PGPASSWORD"])
}

// subnets returns the IDs of the shop's subnets in EC2.
func (s *systems) subnets() (ids []string) {
	s.t.Helper()
	out, err := exec.CommandContext(s.t.Context(), "curl", "--silent", "--fail", "--aws-sigv4", "aws:amz:us-east-1:ec2", "--user", "testing:testing",
		"--data", "Action=DescribeSubnets&Version=2016-11-15&Filter.1.Name=cidr-block&Filter.1.Value.1=10.0.*", os.Getenv("AWS_ENDPOINT_URL")).Output()
	check(s.t, err)
	for _, match := range regexp.MustCompile(`<subnetId>([^<]+)`).FindAllSubmatch(out, -1) {
		ids = append(ids, string(match[1]))
	}
	return ids
}

func (s *systems) buckets() (names []string) {
	s.t.Helper()
	list, err := s.s3.ListBuckets(s.t.Context(), nil)
	check(s.t, err)
	for _, b := range list.Buckets {
		names = append(names, aws.ToString(b.Name))
	}
	return names
}

// cdn returns a URL that serves the objects of a bucket.
func (s *systems) cdn(bucket string) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		key := strings.TrimPrefix(r.URL.Path, "/")
		if key == "" {
			key = "index.html"
		}
		object, err := s.s3.GetObject(r.Context(), &s3.GetObjectInput{Bucket: &bucket, Key: &key})
		if err != nil {
			http.NotFound(w, r)
			return
		}
		defer func() { _ = object.Body.Close() }()
		w.Header().Set("Content-Type", aws.ToString(object.ContentType))
		_, _ = io.Copy(w, object.Body)
	}))
	s.t.Cleanup(server.Close)
	return server.URL
}

// browse opens a page in Chromium and returns its text after the scripts have run.
func (s *systems) browse(url string) string {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), 10*time.Minute)
	defer cancel()
	args := []string{"--headless", "--disable-gpu", "--disable-dev-shm-usage", "--no-first-run", "--disable-background-networking",
		"--disable-component-update", "--disable-sync", "--disable-quic", "--user-data-dir=" + s.t.TempDir(), "--virtual-time-budget=10000", "--dump-dom"}
	if os.Geteuid() == 0 { // Chromium has no sandbox for root
		args = append(args, "--no-sandbox")
	}
	out, err := exec.CommandContext(ctx, os.Getenv("SHOP_BROWSER"), append(args, url)...).Output()
	check(s.t, err)
	_, body, _ := strings.Cut(string(out), "<body>")
	return strings.Join(strings.Fields(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(body, " ")), " ")
}

// fetch returns the body of a successful GET.
func fetch(ctx context.Context, url string) (string, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return "", err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return "", err
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK {
		return "", fmt.Errorf("GET %s: %s", url, response.Status)
	}
	return string(body), err
}
