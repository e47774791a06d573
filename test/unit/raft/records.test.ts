import { t } from '#tap'
import type { Entries } from '../../../src/raft/core/effects.ts'
import { encodeEntries } from '../../../src/raft/records.ts'
import { KRAFT_VERSIONS, type Voter, VoterSet } from '../../../src/raft/voter-set.ts'

const voter = (id: number, directoryId: string, port: number): Voter => ({
  id,
  directoryId,
  endpoints: [{ name: 'CONTROLLER', host: '127.0.0.1', port }],
  ...KRAFT_VERSIONS,
})
const first = voter(1, 'XhDKrFzwsGCEbO_ZjhDVpA', 32001)
const second = voter(2, '0tvfZ6zmQQlNWHAUfVpw9g', 32011)

/** From Apache Kafka 4.3.1's log of a quorum that was upgraded, and to which a controller was added. */
const written: readonly {
  readonly label: string
  readonly entries: Exclude<Entries, { kind: 'fetched' }>
  readonly baseOffset: number
  readonly timestampMs: number
  readonly bytes: string
}[] = [
  {
    label: 'the first entry of an epoch',
    entries: {
      kind: 'leaderChange',
      leaderId: 1,
      voters: [1],
      grantingVoters: [1],
      votersRecord: undefined,
    },
    baseOffset: 0,
    timestampMs: 1798070188868,
    bytes:
      'AAAAAAAAAAAAAABPAAAAAQLCcBEPACAAAAAAAAABoqVVu0QAAAGipVW7RP//////////////////AAAAAToAAAAI' +
      'AAAAAiYAAAAAAAECAAAAAQACAAAAAQAAAA==',
  },
  {
    label: 'the upgrade of kraft.version',
    entries: { kind: 'voters', votersRecord: new VoterSet([first]), isUpgrade: true },
    baseOffset: 31,
    timestampMs: 1798070199021,
    bytes:
      'AAAAAAAAAB8AAACEAAAAAQJ4OM2yACAAAAABAAABoqVV4u0AAAGipVXi7f//////////////////AAAAAh4AAAAI' +
      'AAAABQoAAAABAACCAQAAAggAAAAGbgAAAgAAAAFeEMqsXPCwYIRs79mOENWkAgtDT05UUk9MTEVSCjEyNy4wLjAu' +
      'MX0BAAAAAAEAAAAA',
  },
  {
    label: 'a voter that is added',
    entries: { kind: 'voters', votersRecord: new VoterSet([second, first]), isUpgrade: false },
    baseOffset: 91,
    timestampMs: 1798070227373,
    bytes:
      'AAAAAAAAAFsAAACoAAAAAQKK9yo0ACAAAAAAAAABoqVWUa0AAAGipVZRrf//////////////////AAAAAeoBAAAA' +
      'CAAAAAbUAQAAAwAAAAFeEMqsXPCwYIRs79mOENWkAgtDT05UUk9MTEVSCjEyNy4wLjAuMX0BAAAAAAEAAAAAAALS' +
      '299nrOZBCU1YcBR9WnD2AgtDT05UUk9MTEVSCjEyNy4wLjAuMX0LAAAAAAEAAAAA',
  },
]

for (const { label, entries, baseOffset, timestampMs, bytes } of written) {
  t.test(`${label} is written as Apache Kafka writes it`, async (t) => {
    const encoded = encodeEntries(entries, { baseOffset, epoch: 1, timestampMs })
    t.equal(encoded.toString('base64'), bytes)
  })
}
