import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { RemoteCommandSchema, RemoteVerb, RemoteVerdict } from '../gen/millpool/v1/remote_pb';
import { programsOf } from './verbs';

const command = (verb: RemoteVerb, program: string, verdict = RemoteVerdict.DONE) =>
  create(RemoteCommandSchema, { verb, program, programSha256: `hash of ${program}`, outcome: { verdict } });

test('only commands that were done change where a program is', () => {
  const programs = programsOf([
    ...['a.nc', 'b.nc', 'c.nc'].map((name) => command(RemoteVerb.PUT, name)),
    command(RemoteVerb.PUT, 'd.nc', RemoteVerdict.UNKNOWN),
    command(RemoteVerb.RELEASE, 'a.nc'),
    command(RemoteVerb.RELEASE, 'b.nc', RemoteVerdict.REFUSED),
    command(RemoteVerb.DISCARD, 'c.nc'),
  ]);
  expect(programs.map(({ program, isReleased }) => [program, isReleased])).toEqual([
    ['a.nc', true],
    ['b.nc', false],
  ]);
});
