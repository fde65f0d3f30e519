// A program commits to a repository every second. docs/found.md explains what happens after a loss of power.
package main

import (
	"log"
	"os"
	"time"

	"github.com/go-git/go-git/v5"
	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/object"
)

func main() {
	repo, err := git.PlainOpen("repo")
	if err == git.ErrRepositoryNotExists {
		repo, err = git.PlainInit("repo", false)
	}
	if err != nil {
		log.Fatal("cannot open the repository: ", err)
	}
	if all, err := repo.Log(&git.LogOptions{}); err == nil {
		if err := all.ForEach(func(*object.Commit) error { return nil }); err != nil {
			log.Fatal("the history is broken: ", err)
		}
	} else if err != plumbing.ErrReferenceNotFound { // there is no commit yet
		log.Fatal("there is no history: ", err)
	}
	tree, err := repo.Worktree()
	if err != nil {
		log.Fatal(err)
	}
	for ; ; time.Sleep(time.Second) {
		now := time.Now()
		if err := os.WriteFile("repo/time", []byte(now.String()), 0o666); err != nil {
			log.Fatal(err)
		}
		if _, err := tree.Add("time"); err != nil {
			log.Fatal("cannot add: ", err)
		}
		who := &object.Signature{Name: "n1", When: now}
		if _, err := tree.Commit("time", &git.CommitOptions{Author: who}); err != nil {
			log.Fatal("cannot commit: ", err)
		}
	}
}
