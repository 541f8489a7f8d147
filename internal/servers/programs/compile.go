package programs

// This file builds the programs that no table names as its package: the clients for requests, and the commands of steps.

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"raftsim/internal/engine/build"
	"raftsim/internal/engine/native"
	"raftsim/internal/report/status"
	"raftsim/internal/servers/bulk"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/grpcclient"
	"raftsim/internal/servers/requests"
)

// describeTypes checks the requests of gRPC, and keeps the types for their clients.
func (s *Set) describeTypes(ctx context.Context) error {
	var clients []*clusterfile.RequestClient
	for _, r := range s.File.Roles {
		clients = append(clients, r.Requests)
	}
	for _, step := range s.File.Steps {
		clients = append(clients, step.Client)
	}
	s.types = map[*clusterfile.Types]string{}
	for i, c := range clients {
		if c == nil || !c.GRPC || s.types[c.Types] != "" {
			continue
		}
		stop := status.Remind(status.FirstSilence, func(time.Duration) {
			if s.Progress != nil {
				s.Progress("gRPC types", build.Progress{})
			}
		})
		types, err := s.supplies().types(ctx, i, c.Types.Wanted, s.File.UnderTest()[0].Builds[0])
		stop()
		if err != nil {
			return c.Types.Locate(err)
		}
		s.types[c.Types] = string(types)
	}
	return nil
}

// setModule gives the source of a client for requests its folder.
func (s *Set) setModule(source *build.Source, c *clusterfile.RequestClient) (err error) {
	source.DirName = fmt.Sprint("\x00requests, gRPC ", c.GRPC)
	source.Dir, err = s.supplies().module(c)
	return err
}

func (compiler) module(c *clusterfile.RequestClient) (string, error) {
	if c.GRPC {
		return build.WriteModule(grpcclient.Source())
	}
	return build.WriteModule(requests.Source())
}

func (s *Set) compileSteps(ctx context.Context) (map[*clusterfile.Step]*native.Binary, error) {
	f, binaries := s.File, map[*clusterfile.Step]*native.Binary{}
	for _, step := range f.Steps {
		var err error
		source := build.Source{Env: build.OwnEnv()}
		switch most := slices.Max(f.ServerCounts()); {
		case step.Client != nil:
			err = s.setModule(&source, step.Client)
		case step.Binary != nil:
			source = *step.Binary
		case step.Package == "":
			continue
		default:
			source = f.RoleOf(f.FirstFor(step, most), most).Builds[0]
			source.Package, source.Race, source.Cover = step.Package, false, false
			source.Binary = ""
		}
		if err == nil {
			binaries[step], err = s.compile(ctx, "step", source)
		}
		if err != nil {
			return nil, fmt.Errorf("%s:%d: step: %w", f.Path, step.Line, err)
		}
	}
	return binaries, nil
}

func (s *Set) compile(ctx context.Context, name string, source build.Source) (*native.Binary, error) {
	if s.Progress != nil {
		source.Progress = func(p build.Progress) { s.Progress(name, p) }
	}
	source.OuterGodebug = s.outerGodebug
	b, err := s.supplies().program(ctx, name, source)
	if err == nil {
		s.hasHooks = s.hasHooks || b.Hooked
		s.twoGodebugs = s.twoGodebugs || b.TwoGodebugs
	}
	return b, err
}

// hashCommands adds the commands of steps to a hash. They are a part of the system under test.
func (s *Set) hashCommands(hash io.Writer) {
	for _, step := range s.File.Steps {
		if b := s.stepBinaries[step]; b != nil && step.Client == nil {
			fmt.Fprintln(hash, b.Hash)
		}
	}
}

func (c compiler) program(ctx context.Context, _ string, source build.Source) (*native.Binary, error) {
	executable, err := build.Program(ctx, source)
	if err != nil {
		return nil, err
	}
	b, err := native.Open(executable)
	if err == nil && source.Cover {
		b.Coverage.Detach(c.paths.HasValue)
	}
	return b, err
}

// compileBulk builds the program that stands for all further bulk clients with requests.
func (s *Set) compileBulk(ctx context.Context) (err error) {
	r := s.File.RoleOf(bulk.FirstClient, 0)
	if r.Requests == nil || r.Requests.GRPC {
		return nil
	}
	source := r.Builds[0]
	source.Package, source.Tags = "./"+requests.BulkProgram, []string{requests.BulkProgram}
	s.bulkBinary, err = s.compile(ctx, r.Name+" for bulk writes", source)
	return err
}
