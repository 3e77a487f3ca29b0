package schemacache

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/signal"
	"path"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

const testAddress = "example.test/acme/cloud"

// TestMain lets the test binary act as a provider, as the tool, and as a run that uses both.
func TestMain(m *testing.M) {
	var role string
	if len(os.Args) > 1 {
		role = os.Args[1]
	}
	switch role {
	case "provider":
		serveProvider(os.Args[2])
	case "tool":
		callProviders(os.Args[2:])
	case "run":
		module := testModule(os.Args[2])
		session := (&Cache{Dir: os.Args[3]}).Open(context.Background(), module)
		command := toolCommand(module, "a:Describe", "wait")
		command.Log = os.Stdout
		must(session.Plan(context.Background(), command, driver.Command{}, ""))
	default:
		m.Run()
	}
}

func must(err error) {
	if err != nil {
		fmt.Println("Error:", err)
		os.Exit(1)
	}
}

func bytesField(number protowire.Number, value []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(nil, number, protowire.BytesType), value)
}

func typeField(number protowire.Number, name string) []byte {
	return bytesField(number, bytesField(mapKeyField, []byte(name)))
}

// proceedFile is the file in the module for which a provider of the variant "slow schema" waits before it returns its schema.
const proceedFile = "proceed"

// awaitFile ends the process if a file does not appear.
func awaitFile(name string) {
	for deadline := time.Now().Add(hosttest.Timeout); ; time.Sleep(10 * time.Millisecond) {
		_, err := os.Stat(name)
		if err == nil || time.Now().After(deadline) {
			must(err)
			return
		}
	}
}

// serveProvider speaks protocol 6, and logs its schema calls. It answers other calls with its process, group, directory and REGION.
func serveProvider(variant string) {
	signal.Ignore(os.Interrupt)
	dir := os.Getenv("PLUGIN_UNIX_SOCKET_DIR")
	if variant == "public socket" {
		dir = filepath.Dir(dir)
	}
	listener, err := net.Listen("unix", filepath.Join(dir, fmt.Sprint("p", os.Getpid())))
	must(err)
	response := append(typeField(resourceSchemasField, "cloud_disk"), typeField(resourceSchemasField, "cloud_net")...)
	if variant != "needs schema call" {
		response = append(response, bytesField(serverCapabilitiesField, []byte{schemaOptionalField << 3, 1})...)
	}
	if variant == "warns" {
		response = append(response, bytesField(schemaDiagnosticsField, []byte{8, 2})...)
	}
	server := grpc.NewServer(grpc.UnknownServiceHandler(func(_ any, call grpc.ServerStream) error {
		method, _ := grpc.MethodFromServerStream(call)
		switch path.Base(method) {
		case "GetProviderSchema":
			log, err := os.OpenFile(os.Getenv("LOADS"), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
			must(err)
			_, err = log.WriteString("x")
			must(err)
			if variant == "slow schema" {
				awaitFile(filepath.Join(filepath.Dir(log.Name()), proceedFile))
			}
			return call.SendMsg(messageWithout([]field{{encoded: response}}, nil))
		case "GetResourceIdentitySchemas":
			return status.Error(codes.Unimplemented, "unknown method")
		case "Crash":
			os.Exit(2)
		}
		cwd, _ := os.Getwd()
		sockets, err := os.Stat(dir)
		must(err)
		return call.SendMsg(wrapperspb.String(fmt.Sprint(os.Getpid(), syscall.Getpgrp(), " ", cwd, " ", os.Getenv("REGION"), " ",
			sockets.Mode().Perm(), " reattach=", os.Getenv(reattachVariable))))
	}))
	network := "unix"
	if variant == "tcp" {
		network = "tcp"
	}
	fmt.Printf("1|6|%s|%s|grpc|\n", network, listener.Addr())
	must(server.Serve(listener))
}

// callProviders makes calls of the form CONNECTION:METHOD, and prints its own process and each answer. Like the tools, it may
// survive a failed call. A call may end with =ARGUMENT. The step "wait" waits for an interrupt, "say TEXT" prints a line, "touch FILE"
// creates a file, and "fail TEXT" ends with an error.
func callProviders(steps []string) {
	interrupted := make(chan os.Signal, 1)
	signal.Notify(interrupted, os.Interrupt)
	var configs map[string]reattachConfig
	if json.Unmarshal([]byte(os.Getenv(reattachVariable)), &configs) != nil {
		fmt.Println("native")
		return
	}
	config := configs[testAddress]
	connections := map[string]*grpc.ClientConn{}
	for _, step := range steps {
		if step == "wait" {
			select {
			case <-interrupted:
			case <-time.After(time.Minute):
			}
			continue
		}
		if text, ok := strings.CutPrefix(step, "say "); ok {
			fmt.Println(text)
			continue
		}
		if name, ok := strings.CutPrefix(step, "touch "); ok {
			must(os.WriteFile(name, nil, 0o600))
			continue
		}
		if text, ok := strings.CutPrefix(step, "fail "); ok {
			must(errors.New(text))
		}
		call, argument, _ := strings.Cut(step, "=")
		name, method, _ := strings.Cut(call, ":")
		if connections[name] == nil {
			conn, err := grpc.NewClient(config.Addr.Network+"://"+config.Addr.String, grpc.WithTransportCredentials(insecure.NewCredentials()))
			must(err)
			connections[name] = conn
		}
		var answer wrapperspb.StringValue
		err := connections[name].Invoke(context.Background(), fmt.Sprintf("/tfplugin%d.Provider/%s", config.ProtocolVersion, method),
			wrapperspb.String(argument), &answer)
		fmt.Println(status.Code(err), os.Getpid(), answer.GetValue())
	}
}

func testModule(dir string) Module {
	self, err := os.Executable()
	must(err)
	return Module{Tool: tools.Program{Path: self, Product: tools.Terraform}, Dir: dir, DataDir: filepath.Join(dir, ".terraform"),
		Env: []string{"REGION=north", "LOADS=" + filepath.Join(dir, "loads"), "GORACE=atexit_sleep_ms=0", "GOCOVERDIR=" + os.Getenv("GOCOVERDIR")}, Encrypted: true,
		Log: io.Discard, Version: func(context.Context) (string, error) { return "1.15.5", nil }}
}

func packageDir(m Module, version string) string {
	return filepath.Join(m.DataDir, "providers", testAddress, version, runtime.GOOS+"_"+runtime.GOARCH)
}

// install writes a version of the provider, as init would.
func install(t *testing.T, m Module, version, variant string) {
	t.Helper()
	if err := os.MkdirAll(packageDir(m, version), 0o700); err != nil {
		t.Fatal(err)
	}
	gittest.Program(t, filepath.Join(packageDir(m, version), "terraform-provider-cloud_v"+version),
		fmt.Sprintf("#!/bin/sh\nexec %q provider %q\n", m.Tool.Path, variant))
}

// newModule returns an initialized module that locks version 1.0.0 of the provider.
func newModule(t *testing.T, variant string) Module {
	t.Helper()
	m := testModule(t.TempDir())
	install(t, m, "1.0.0", variant)
	writeFile(t, filepath.Join(m.Dir, tools.LockFile), fmt.Sprintf("provider %q {\n  version = \"1.0.0\"\n  hashes = [\"h1:x\"]\n}\n", testAddress))
	return m
}

func writeFile(t *testing.T, name, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func newCache(t *testing.T) *Cache {
	t.Helper()
	dir, err := os.MkdirTemp("", "") //nolint:usetesting // the path of t.TempDir is too long for sockets
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	return &Cache{Dir: dir}
}

func toolCommand(m Module, steps ...string) driver.Command {
	return driver.Command{Name: "tool", Path: m.Tool.Path, Args: append([]string{"tool"}, steps...), Dir: m.Dir, Env: m.Env, ReadOnly: true}
}

// plan runs a command as a plan, and returns its lines.
func plan(t *testing.T, s *Session, command driver.Command) ([]string, error) {
	t.Helper()
	var output strings.Builder
	command.Log = &output
	err := s.Plan(t.Context(), command, driver.Command{}, "")
	return strings.Split(strings.TrimSpace(output.String()), "\n"), err
}
