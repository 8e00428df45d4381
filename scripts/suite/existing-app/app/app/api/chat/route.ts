import { convertToModelMessages, stepCountIs, streamText } from "ai";
import { model } from "@/lib/model";
import { tools } from "@/lib/tools";

export async function POST(request: Request) {
  const messages = await convertToModelMessages((await request.json()).messages);
  return streamText({
    model,
    tools,
    messages,
    stopWhen: stepCountIs(5),
  }).toUIMessageStreamResponse();
}
