import { t } from '#tap'
import type { GroupTopic } from '../../../../../src/coordinator/group/group-metadata.ts'
import { TopicHashes } from '../../../../../src/coordinator/group/modern/topic-hashes.ts'

t.test("a group's hash reflects its current topics regardless of earlier calls", async (t) => {
  const topics = new Map<string, GroupTopic>()
  const put = (name: string, partitionCount: number) =>
    topics.set(name, { name, id: name.repeat(22), partitionCount, racksOf: () => [] })
  const fresh = () => new TopicHashes({ topic: (name: string) => topics.get(name) } as never)
  const hashes = fresh()
  const check = (...names: string[]) => t.equal(hashes.ofGroup(names), fresh().ofGroup(names))
  put('a', 1)
  put('b', 1)
  for (const names of ['a', 'a', 'b', 'ba', 'b', '', 'a']) check(...names)
  put('a', 2)
  hashes.onMetadataUpdate({ changedTopics: new Set(['a']), hasNewTopics: false })
  check('a')
  check('a', 'c')
  put('c', 1)
  check('a', 'c')
})
