package config

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"
)

func TestProgramUses(t *testing.T) {
	t.Parallel()
	const plugin = "a credential plugin"
	// A "|" is a line break. The wanted text is the last use, with its plugin.
	for text, want := range map[string]string{
		`provider "kubernetes" {|exec {|command = "aws"|}|}`:                                  "3: " + plugin + " aws",
		`provider "helm" {|kubernetes = var.on ? { exec = { command = "kubelogin" } } : {}|}`: "2: " + plugin + " kubelogin",
		`provider "kubectl" {|dynamic "exec" {|content { command = var.cli }|}|}`:             "3: " + plugin,
		`locals {|cluster = { exec = { command = "aws" } }|}`:                                 "2: " + plugin,
		`provider "kubernetes" { config_path = "~/.kube/config" }`:                            "1: a kubeconfig",
		`resource "terraform_data" "a" {|provisioner "local-exec" { command = "make" }|}`:     "2: a local-exec provisioner",
		`data "external" "zip" {}`:                                                            "1: a block of type external",
		`check "a" {|data "external" "b" {}|}`:                                                "2: a block of type external",
		`resource "helm_release" "a" {|postrender { binary_path = "k" }|}`:                    "2: a post-renderer",
		`terraform {|encryption {|key_provider "external" "a" {}|}|}`:                         "3: external state encryption",
		`module "m" { source = "terraform-aws-modules/lambda/aws" }`:                          "1: a remote module",
		`module "m" { source = var.source }`:                                                  "1: a remote module",
		`{"provider": {"helm": [{"kubernetes": {"exec": {"command": "aws"}}}]}}`:              "1: " + plugin + " aws",
		`{"resource": {"null_resource": {"a": {"provisioner": [{"local-exec": {}}]}}}}`:       "1: a local-exec provisioner",
		`{"module": {"m": {"source": "git::https://example.test/m.git"}}}`:                    "1: a remote module",

		`module "m" { source = "../m" }`:                                            "",
		`{"module": {"m": {"source": "./m"}}}`:                                      "",
		`# data "external" "zip" {}`:                                                "",
		`resource "aws_lb" "external" {}`:                                           "",
		`resource "a_b" "c" {|provisioner "remote-exec" {}|}`:                       "",
		`resource "kubernetes_pod" "a" {|probe {|exec { command = ["true"] }|}|}`:   "",
		`terraform {|required_providers { external = { source = "a/external" } }|}`: "",
	} {
		name := "main.tf"
		if strings.HasPrefix(text, "{") {
			name += ".json"
		}
		got := ""
		for _, use := range ReadModule(fstest.MapFS{name: {Data: []byte(strings.ReplaceAll(text, "|", "\n"))}}, ".", false).ProgramUses {
			got = strings.TrimSpace(fmt.Sprintf("%d: %s %s", use.Line, use.Cause, use.Plugin))
		}
		if got != want {
			t.Errorf("%s: want %q, got %q", text, want, got)
		}
	}
}
