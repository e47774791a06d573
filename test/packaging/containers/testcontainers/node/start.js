// start.js IMAGE KIND: starts the image, prints where clients find the broker, and stops it at the end of the input.
import { KafkaContainer } from '@testcontainers/kafka'

const [image, kind] = process.argv.slice(2)
// Podman reports the image's own port as one that is to be published.
const container = new KafkaContainer(image).withExposedPorts(9092)
const started = await (kind === 'kraft' ? container.withKraft() : container).start()
console.log(`ready ${started.getHost()}:${started.getMappedPort(9093)}`)
process.stdin.resume().on('end', () => started.stop())
