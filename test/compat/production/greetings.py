"""A Faust application that counts one greeting in a table, and exits."""
import os

import faust

settings = {}
if "REPLICAS" in os.environ:
    settings["topic_replication_factor"] = int(os.environ["REPLICAS"])
app = faust.App("agents-demo", broker=f"kafka://{os.environ['BOOTSTRAP']}", **settings)
greetings = app.topic("greetings", value_serializer="raw")
replies = app.topic("replies", value_serializer="raw")
counts = app.Table("counts", default=int, partitions=1)


@app.agent(greetings)
async def greet(stream):
    async for greeting in stream:
        counts["all"] += 1
        await (await replies.send(value=b"%s %d" % (greeting, counts["all"])))
        os._exit(0)


app.main()
