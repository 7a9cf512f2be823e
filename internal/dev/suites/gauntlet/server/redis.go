package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"time"

	redigo "github.com/gomodule/redigo/redis"

	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/behavior"
	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/store"
)

// A redisCommand describes the step that a command performs on the key in its first argument.
type redisCommand struct {
	dataType, op string
	hasValue     bool // in the second argument
	reply        func(store.Result) string
}

var redisCommands = map[string]redisCommand{
	"GET":      {"register", "read", false, bulkReply},
	"SET":      {"register", "write", true, okReply},
	"DEL":      {"register", "delete", false, oneReply},
	"INCRBY":   {"counter", "add", true, oneReply},
	"INCR":     {"unique-ids", "generate", false, integerReply},
	"SADD":     {"set", "add", true, oneReply},
	"SMEMBERS": {"set", "read-all", false, arrayReply},
	"RPUSH":    {"list", "add", true, oneReply},
	"LRANGE":   {"list", "read-all", false, arrayReply},
	"LPOP":     {"list", "dequeue", false, bulkReply},
	"RPOP":     {"list", "pop", false, bulkReply},
}

// A redisSession is the state of one connection.
type redisSession struct {
	node *node
	ctx  context.Context // ends when the client has closed the connection

	inMulti bool
	aborted bool // whether a command could not be queued
	queued  []queuedCommand
	// watched has the content that the last GET of each watched key has returned. A SET of that key then becomes a
	// compare-and-set.
	watched map[string]store.State
}

type queuedCommand struct {
	redisCommand
	step store.Step
}

func (n *node) serveRedis(conn net.Conn) {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()

	// A goroutine reads the commands, so that a request which hangs ends with its connection.
	commands := make(chan []string, 1024)
	go func() {
		defer cancel()
		readCommands(ctx, conn, commands)
	}()

	s := redisSession{node: n, ctx: ctx, watched: map[string]store.State{}}
	for {
		var idle <-chan time.Time
		if config.Has(behavior.ClosesIdle) {
			idle = time.After(idleTimeout)
		}

		select {
		case <-ctx.Done():
			return
		case <-idle:
			return
		case args := <-commands:
			reply := s.answer(strings.ToUpper(args[0]), args[1:])
			if _, err := io.WriteString(conn, reply); err != nil {
				return
			}
		}
	}
}

// readCommands uses a client's parser, because a command has the same form as a reply with an array.
func readCommands(ctx context.Context, conn net.Conn, commands chan<- []string) {
	parser := redigo.NewConn(conn, 0, 0)
	for {
		args, err := redigo.Strings(parser.Receive())
		if err != nil || len(args) == 0 {
			return
		}

		select {
		case commands <- args:
		case <-ctx.Done():
			return
		}
	}
}

// answer returns the reply to a command.
func (s *redisSession) answer(name string, args []string) string {
	switch name {
	case "PING":
		return "+PONG\r\n"
	case "MULTI":
		s.inMulti = true
		return okStatus
	case "EXEC":
		return s.exec()
	case "UNWATCH":
		clear(s.watched)
		return okStatus
	case "WATCH":
		for _, key := range args {
			s.watched[key] = nil
		}
		return okStatus
	}

	c, known := redisCommands[name]
	if !known {
		return "-ERR unknown command '" + name + "'\r\n"
	}

	step, err := c.step(args)
	if err != nil {
		s.aborted = s.inMulti
		return s.errorReply(err)
	}
	if s.inMulti {
		s.queued = append(s.queued, queuedCommand{c, step})
		return "+QUEUED\r\n"
	}
	return s.perform(c, step)
}

func (c redisCommand) step(args []string) (step store.Step, err error) {
	if len(args) == 0 || (c.hasValue && len(args) < 2) {
		return step, errors.New("wrong number of arguments")
	}

	step = store.Step{Type: c.dataType, Op: c.op, Key: args[0]}
	if c.hasValue {
		step.Args, err = accepted(args[1])
	}
	return step, err
}

func (s *redisSession) perform(c redisCommand, step store.Step) string {
	answer, err := s.node.request(s.ctx, []store.Step{step}, false)
	if err != nil {
		return s.errorReply(err)
	}

	result := answer[0]
	isCollection := result.Type == "set" || result.Type == "list"
	if result.Found && isCollection && result.Type != step.Type {
		return "-WRONGTYPE the key has another type\r\n"
	}

	if _, watched := s.watched[step.Key]; watched && step.Reads() {
		s.watched[step.Key] = result.Values
	}
	return c.reply(result)
}

func (s *redisSession) exec() string {
	done := *s
	*s = redisSession{node: s.node, ctx: s.ctx, watched: map[string]store.State{}}
	if done.aborted || len(done.queued) == 0 {
		return "-EXECABORT the transaction was discarded\r\n"
	}

	var steps []store.Step
	for _, c := range done.queued {
		if seen, watched := done.watched[c.step.Key]; watched {
			c.step.Op = "cas"
			c.step.Expected = seen
		}
		steps = append(steps, c.step)
	}

	answer, err := s.node.request(s.ctx, steps, len(done.watched) == 0)
	if err != nil {
		return s.errorReply(err)
	}

	reply := fmt.Sprintf("*%d\r\n", len(answer))
	for i, result := range answer {
		if result.Refused {
			return "*-1\r\n"
		}
		reply += done.queued[i].reply(result)
	}
	return reply
}

func (s *redisSession) errorReply(err error) string {
	switch {
	case errors.Is(err, errFollower) && config.Has(behavior.Redirects):
		return "-MOVED 0 " + s.node.primaryAddr(store.ClientPort) + "\r\n"
	case errors.Is(err, errLoading):
		return "-LOADING " + err.Error() + "\r\n"
	}
	return "-ERR " + strings.ReplaceAll(err.Error(), "\n", "; ") + "\r\n"
}

const okStatus = "+OK\r\n"

func okReply(store.Result) string { return okStatus }

// oneReply stands for a count that assay's driver does not read.
func oneReply(store.Result) string { return ":1\r\n" }

func integerReply(r store.Result) string { return ":" + r.Values[0] + "\r\n" }

func bulkReply(r store.Result) string {
	if len(r.Values) == 0 {
		return "$-1\r\n"
	}
	return bulk(r.Values[0])
}

func arrayReply(r store.Result) string {
	var reply strings.Builder
	fmt.Fprintf(&reply, "*%d\r\n", len(r.Values))
	for _, element := range r.Values {
		reply.WriteString(bulk(element))
	}
	return reply.String()
}

func bulk(element string) string {
	value := original(element)
	return fmt.Sprintf("$%d\r\n%s\r\n", len(value), value)
}
