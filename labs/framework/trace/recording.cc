#include "trace/recording.h"

#include "judge/support/bytes.h"

#include <iomanip>
#include <sstream>
#include <stdexcept>

namespace judge
{

std::string FormatRecording(const Recording &recording)
{
    std::ostringstream out;

    out << "recording " << static_cast<int>(recording.last_call) << "\n";
    for (const RecordedNode &node : recording.nodes) {
        out << "node " << node.id << " " << std::quoted(node.host) << " "
            << node.fill << " " << node.in_trace << "\n";
        for (const RecordedFrame &frame : node.frames)
            out << "frame " << frame.event << " " << frame.calls << " "
                << frame.handler << " " << HexDigits(frame.bytes) << "\n";
    }
    out << "end\n";
    return out.str();
}

Recording ParseRecording(const std::string &text)
{
    std::istringstream in(text);
    Recording recording;
    std::string word, digits;
    int last_call = 0;

    in >> word >> last_call;
    recording.last_call = static_cast<LastCall>(last_call);
    in >> word;
    while (in && word == "node") {
        RecordedNode &node = recording.nodes.emplace_back();

        in >> node.id >> std::quoted(node.host) >> node.fill >> node.in_trace;
        while (in >> word && word == "frame") {
            RecordedFrame &frame = node.frames.emplace_back();

            in >> frame.event >> frame.calls >> frame.handler >> digits;
            frame.bytes = FromHexDigits(digits);
        }
        if (node.frames.empty())
            word.clear();
    }
    if (!in || word != "end" || recording.nodes.empty())
        throw std::runtime_error("the recording is damaged; run the test "
                                 "again to replace it");
    return recording;
}

} // namespace judge
