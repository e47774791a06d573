import type { Library } from '../../evidence/libraries.ts'
import type { Remedy } from './remedy.ts'

/** The murmur2 partitioner of each library that has another default. */
export const MURMUR2_PARTITIONERS: Readonly<Partial<Record<Library, string>>> = {
  librdkafka: 'partitioner=murmur2_random',
  Sarama: 'Producer.Partitioner = sarama.NewMurmur2Partitioner',
  'kafka-go': 'Balancer: kafka.Murmur2Balancer{}',
}

export const useMurmur2: Remedy = ({ library }) => {
  const all = Object.entries(MURMUR2_PARTITIONERS)
  const own = all.filter(([name]) => name === library)
  const options = (own.length > 0 ? own : all).map(([name, option]) => `\`${option}\` in ${name}`)
  return `Use murmur2 in every producer: ${options.join(', ')}.`
}
