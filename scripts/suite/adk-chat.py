"""Sends messages through Google's ADK, and prints what its session keeps of each answer. The manual's function `remote` comes before this text."""
import asyncio
import json
import sys

from google.adk.runners import InMemoryRunner
from google.genai import types


async def chat(address, key, name, texts):
    agent = remote(name, key, address)
    runner = InMemoryRunner(agent, app_name="test")
    ids = {"app_name": "test", "user_id": "ada"}
    session = await runner.session_service.create_session(**ids)
    answers = []
    for text in texts:
        message = types.Content(role="user", parts=[types.Part(text=text)])
        async for _ in runner.run_async(user_id="ada", session_id=session.id, new_message=message):
            pass
        events = (await runner.session_service.get_session(**ids, session_id=session.id)).events
        parts = [event.content.parts for event in events if event.content and event.content.parts][-1]
        answers.append("".join(part.text or json.dumps(part.function_call and part.function_call.args) for part in parts))
    return {"description": agent.description, "answers": answers}


async def main(address, key, chats):
    print(json.dumps([await chat(address, key, name, texts) for name, *texts in json.loads(chats)]))


asyncio.run(main(*sys.argv[1:]))
