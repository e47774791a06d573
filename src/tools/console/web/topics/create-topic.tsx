import { useState } from 'preact/hooks'
import { parseOptionalInteger } from '../../../../util/input-values.ts'
import { post } from '../api.ts'
import { Dialog } from '../components/dialog.tsx'
import { Checkbox, Form, TextField } from '../components/form.tsx'
import { linkTo, navigate } from '../location.ts'

export function CreateTopic({ onClose }: { onClose: () => void }) {
  const [name, setName] = useState('')
  const [partitions, setPartitions] = useState('')
  const [replicas, setReplicas] = useState('')
  const [isCompacted, setCompacted] = useState(false)
  const create = async () => {
    await post('api/topics', {
      name: name.trim(),
      partitions: parseOptionalInteger('Partitions', unlessDefault(partitions), {
        min: 1,
        max: 2 ** 31 - 1,
      }),
      replicas: parseOptionalInteger('Replication factor', unlessDefault(replicas), {
        min: 1,
        max: 2 ** 15 - 1,
      }),
      ...(isCompacted ? { configs: { 'cleanup.policy': 'compact' } } : {}),
    })
    navigate(linkTo(['topics', name.trim()]))
  }
  const number = { placeholder: 'broker default' } as const
  return (
    <Dialog title="New topic" onClose={onClose}>
      <Form action="Create topic" onSubmit={create}>
        <TextField label="Name" required value={name} onValue={setName} />
        <TextField
          label="Partitions"
          {...number}
          value={partitions}
          onValue={setPartitions}
          help="Limits how many consumers in a group can read in parallel. You can add partitions later."
        />
        <TextField
          label="Replication factor"
          {...number}
          value={replicas}
          onValue={setReplicas}
          help="Number of brokers that store each partition."
        />
        <Checkbox
          label="Compact the log (retain the latest record for each key)"
          checked={isCompacted}
          onChecked={setCompacted}
        />
      </Form>
    </Dialog>
  )
}

/** As in Kafka's requests, -1 selects the broker's default. */
const unlessDefault = (text: string): string => (text.trim() === '-1' ? '' : text)
