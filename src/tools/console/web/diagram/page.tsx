import { useState } from 'preact/hooks'
import { Form, TextField } from '../components/form.tsx'
import { linkTo, navigate, type PageProps } from '../location.ts'
import { Diagram } from './diagram.tsx'

export function DiagramPage({ place }: PageProps) {
  const { topics = '' } = place.query
  return (
    <>
      <div class="tools">
        <h1>Diagram</h1>
        <TopicChoice key={topics} topics={topics} />
      </div>
      <Diagram topics={topics.split(',')} />
    </>
  )
}

function TopicChoice({ topics }: { topics: string }) {
  const [text, setText] = useState(topics)
  return (
    <Form
      inline
      action="Show"
      onSubmit={async () => navigate(linkTo(['diagram'], { topics: text.trim() }))}
    >
      <TextField
        label="Topics, separated by commas (orders:42 selects a partition)"
        placeholder="the busiest topics"
        value={text}
        onValue={setText}
      />
    </Form>
  )
}
