// Package names tests that a user's models, claims, workloads and faults replace built-in ones of the
// same name. It is a separate package because the registries are global.
package names
