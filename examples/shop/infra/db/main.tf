terraform {
  backend "s3" {}
  required_providers {
    postgresql = { source = "cyrilgdn/postgresql", version = "~> 1.26" }
    random     = { source = "hashicorp/random", version = "~> 3.9" }
  }
}

variable "server" { type = string }
variable "name" { type = string }
variable "password_version" { type = number }

# The administrator's password comes from PGPASSWORD.
provider "postgresql" {
  host     = split(":", var.server)[0]
  port     = split(":", var.server)[1]
  username = "postgres"
}

resource "random_password" "owner" {
  length  = 32
  special = false
  keepers = { version = var.password_version }
}

resource "postgresql_role" "owner" {
  name     = var.name
  login    = true
  password = random_password.owner.result
}

resource "postgresql_database" "main" {
  name  = var.name
  owner = postgresql_role.owner.name
}

output "url" { value = "postgres://${postgresql_role.owner.name}@${var.server}/${postgresql_database.main.name}" }

output "password" {
  value     = random_password.owner.result
  sensitive = true
}
